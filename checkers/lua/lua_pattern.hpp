// Counts the steps of a Lua pattern search, so that a script can be charged for it in advance.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace faultrig {

// The arguments of a Lua pattern search, such as string.find or string.gmatch.
struct PatternSearch {
  std::string_view subject, pattern;
  std::size_t start = 0;
  std::int64_t max_matches = 1;
  bool may_anchor = true;  // `^` is an ordinary character for gmatch
  bool is_plain = false;   // no character is special
};

struct PatternCost {
  std::int64_t steps = 0;  // more than `max_steps` if the search was abandoned
  std::int64_t matches = 0;
};

// Returns how many steps a pattern search takes. Lua's matcher backtracks and cannot be
// interrupted, so the same search is first made here, where steps are counted. Only if it ends in
// time does Lua's own function run, and produce the result or the error message. A malformed
// pattern ends the search where Lua would raise an error.
//
// Source: the Lua 5.4 reference manual, section 6.4.1. Cost: as Lua's matcher, up to `max_steps`.
PatternCost pattern_cost(const PatternSearch& search, std::int64_t max_steps);

}  // namespace faultrig
