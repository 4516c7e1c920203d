// Decides whether a text holds one history or several, and where each begins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/pasted/found_maps.hpp"

namespace faultrig {

// A line at which another history may begin within one text:
//
//   INFO [...] jepsen.core Running test:      the console of several tests
//   ==> run2/history.txt <==                  files put together by head or tail
//   === RUN   TestTwo                         go test -v
//   check linearizable model=register         the head of a drawing, behind another one
//   Second run, with partitions:              a title that speaks of a run, a test, a seed ...
//   ```                                       a second fence: of the same run, or not
struct HistoryMark {
  std::int64_t line = 0;
  std::string name;      // the history's name, if the line gives one
  bool is_sure = false;  // a new history certainly begins here
};

// Returns all lines at which another history may begin. Cost: linear.
std::vector<HistoryMark> find_history_marks(std::string_view text);

// Returns the last mark between two lines, preferring certain ones; nullptr if there is none.
const HistoryMark* mark_between(const std::vector<HistoryMark>& marks, std::int64_t after,
                                std::int64_t before);

// The error message for an ambiguous boundary.
inline constexpr std::string_view one_or_two =
    "it is unclear whether a second history begins here; put each history in its own file";

// Returns the lines [begin, end), preceded by empty lines that preserve their numbers. Lines count
// from 1, and an `end` of 0 means the end of the text.
std::string extract_line_range(std::string_view text, std::int64_t begin, std::int64_t end);

// The start of one history among the events found in a text.
struct HistoryBeginning {
  std::size_t event = 0;  // the index of its first event
  std::string name;       // from the mark before it; may be empty
};

// Splits the events into one or more histories. A new one begins where the indices restart, or the
// times of one process do. Without either, the marks between the events decide. Throws HistoryError
// if they are ambiguous. Cost: linear.
std::vector<HistoryBeginning> find_history_starts(const std::vector<FoundMap>& events,
                                                  const std::vector<HistoryMark>& marks,
                                                  const std::string& source);

}  // namespace faultrig
