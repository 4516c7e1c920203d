// A text format for test traces, together with the manifest rules that they should violate.
//
//   n1 txn.vote tx=n1-1.1 participants=n1,n2     a line; lists have commas, "-" is the empty one
//   n1 lost                       a line that nobody can read
//   n1 start                      a restart; the first start is implicit
//   healed                        everything is healed
//   later                         ten seconds have passed
//   ----
//   decide-alike                  the rules that break, in alphabetical order; or `holds`
#pragma once

#include <string>
#include <vector>

#include "checkers/rules/rule.hpp"
#include "harness/node/trace_event.hpp"

namespace faultrig {

struct TraceDrawing {
  std::vector<TraceEvent> lines;  // `event` is "healed" or "later" where `node` is empty
  std::string expected;           // "decide-alike one-outcome", "holds"
};
// Parses a trace. `#` marks a comment line. Throws std::invalid_argument for an invalid line.
TraceDrawing read_trace_drawing(const std::string& text);

// Checks the rules, and returns the result in the format of `expected`. `is_ordered` means that the
// lines are in global order, as in a simulation.
std::string judge_trace(const std::vector<Rule>& rules, const std::vector<TraceEvent>& lines,
                        bool is_ordered);

}  // namespace faultrig
