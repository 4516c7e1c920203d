// Checks, for each key, that reads never go back. `read` (also `get`) returns a number that should
// only grow, such as a version, a timestamp, a log position or an increasing counter. Based on the
// monotonic checks of Jepsen's CockroachDB and TiDB tests, and the session guarantee "monotonic
// reads" (Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994).
//
//   each process       a read must not show less than an earlier one of the same process
//   with `real_time`   nor less than any read, of whichever process, that ended before it began
// Concurrent reads are unordered, and indeterminate reads are ignored. Nil is below every number.
// Any other value that is not a number makes the verdict unknown.
//
// Cost: linear; n log n for real time, which sorts by completion.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

struct MonotonicOptions {
  bool real_time = false;  // also compares the reads of different processes
  bool strictly = false;   // an equal number is a violation too
  std::vector<std::string> kinds = {"read", "get"};  // the operations (`f`) to check
};

// Returns a checker that the numbers which a process reads from a key never decrease.
std::unique_ptr<Checker> make_monotonic_checker(const MonotonicOptions& options = {});

}  // namespace faultrig
