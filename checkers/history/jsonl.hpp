// faultrig's own history format: JSON lines, one for each event, appended as the run proceeds:
//   {"index":0,"time":3291485,"type":"invoke","process":0,"f":"cas","key":7,"value":[1,2],
//    "node":"n1"}     (on one line)
// `time` is nanoseconds since the start of the run. Key, error and node are omitted when absent,
// and unknown fields are ignored. A file with other meaningful fields (foreign/vocabulary.hpp) is
// read as another tool's. Lines whose process is "nemesis" record faults, as in Jepsen, and the
// reader skips them. A killed control process loses at most the last line, so a truncated last line
// only causes a warning; any other malformed line is an error. Cost: linear.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/history.hpp"

namespace faultrig {

// The version of this format. The first event may state it as "format", which defaults to 1. It
// increases only if older readers would misread a file, and not for a new field.
inline constexpr std::int64_t history_format = 1;

// Serializes an event, without the newline. It reads back unchanged, except that a real that is not
// finite becomes nil and invalid UTF-8 becomes U+FFFD, as JSON has neither.
std::string to_json_line(const Event& event);

// Serializes an event of the nemesis, without the newline.
std::string to_json_line(Time time, std::string_view f, const Value& value);

// Parses one line. Throws JsonError if it is not JSON, and HistoryError (source "event", line 1) if
// a field is missing or has the wrong type.
Event event_from_json_line(std::string_view line);

struct JsonLinesHistory {
  History history;
  std::vector<std::string> warnings;
};

// Parses a whole file. `source` names it in errors. Throws HistoryError with the line and the
// reason.
JsonLinesHistory read_history_jsonl(std::string_view text, const std::string& source);

// Estimates from the first 64 KiB how many operations a text with one event a line holds; 0 for a
// shorter text. It errs on the high side, since memory that is never touched costs nothing.
std::size_t expected_operations(std::string_view text, char line_end);

}  // namespace faultrig
