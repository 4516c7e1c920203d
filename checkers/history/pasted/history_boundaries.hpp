// Decides whether a text holds one history or several, and where each begins.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/pasted/found_maps.hpp"

namespace faultrig {

// Lines at which another history may begin in one text:
//
//   INFO [...] jepsen.core Running test:      the console of several tests
//   ==> run2/history.txt <==                  files put together by head or tail
//   === RUN   TestTwo                         go test -v
//   check linearizable model=register         the head of a drawing, behind another one
//   Second run, with partitions:              a title that speaks of a run, a test, a seed ...
//   ```                                       a second fence: of the same run, or not
//
// Cost: linear.

struct HistoryMark {
  std::int64_t line = 0;
  std::string name;      // what it calls the history; empty when it does not say
  bool is_sure = false;  // what follows belongs to another history than what stands before
};

std::vector<HistoryMark> marks_in(std::string_view text);

// The last one between two lines, a sure one before others; nullptr where there is none.
const HistoryMark* mark_between(const std::vector<HistoryMark>& marks, std::int64_t after,
                                std::int64_t before);

// Says so where one history cannot be told from two.
inline constexpr std::string_view one_or_two =
    "it is unclear whether a second history begins here; put each history in its own file";

// What stands from line `begin` on and before `end`, behind as many empty lines as stood there.
// Lines count from 1; `end` 0: to the end.
std::string part_of(std::string_view text, std::int64_t begin, std::int64_t end);

// Whether events that were found in one text belong to one history or to several. An index tells it
// for sure: it grows through one history, and another begins where it starts again. So do times
// that start again for the same process. Where there is neither, the text between the events tells,
// and where that may mean both, nobody guesses. Cost: linear.

struct HistoryBeginning {
  std::size_t event = 0;  // the first one
  std::string name;       // from the mark before it; may be empty
};

// At least one. Throws HistoryError where one history cannot be told from two.
std::vector<HistoryBeginning> beginnings_in(const std::vector<FoundMap>& events,
                                            const std::vector<HistoryMark>& marks,
                                            const std::string& source);

}  // namespace faultrig
