// The fast path for one line of history.jsonl. It is several times faster than the JSON library,
// and reads a million operations in about a second.
//
// It accepts only plain lines, as to_json_line nearly always writes them: the known fields in any
// order, each at most once, with plain keys and values (text/plain_scanner.hpp) and no escapes in
// other strings. Any other line is left to the JSON reader, which reports all errors, so the two
// never disagree (tests/checkers/history/event_line_test.cpp). Cost: one pass over the line.
#pragma once

#include <string_view>

#include "checkers/history/event.hpp"

namespace faultrig {

// Parses a complete, plain line into `event`. Returns false for any other line, and leaves `event`
// unspecified.
bool read_plain_event(std::string_view line, Event& event);

}  // namespace faultrig
