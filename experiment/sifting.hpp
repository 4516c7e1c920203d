// Checks the history of a long run while the run continues, and prunes the old operations that can
// no longer matter (workloads/sieves.hpp).
//
// In an unfinished history, an element that seems lost may only be late. The operations around it
// are therefore kept, and the end of the run decides. All other anomalies are certain.
//
// Cost: that of parsing and checking the text. It does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/plan.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Renumbers the events of a history consecutively from 0, after some have been dropped.
class LineNumbers {
 public:
  // Returns a stored line, which has no newline, with the next index. A nemesis line has no index
  // and is returned unchanged.
  std::string next(std::string_view line);

 private:
  std::int64_t events_ = 0;
};

// The result of checking and pruning a history.
struct PruneResult {
  // Describes a certain anomaly; if set, nothing is dropped and `text` is empty.
  std::string anomaly;
  std::string text;                 // the lines that are kept
  LineNumbers numbers;              // numbers the lines that are appended to them
  Time complete_from{};             // no operation that ended after this time was dropped
  std::int64_t dropped = 0;         // how many operations were dropped
  std::vector<std::string> doubts;  // the reasons of any unknown verdicts
};

// Checks `text`, which holds whole lines of history.jsonl, and prunes operations that ended before
// `before`. Requires `workload.sieve`, and uses no part of the workload that a run changes. Throws
// HistoryError.
PruneResult check_and_prune(std::string_view text, const Workload& workload, Time before,
                            const CheckBudget& budget);

// Throws UsageError, with a location, if the plan combines `keep_last` with something that needs
// the whole history.
void validate_keep_last(const RunPlan& plan, const Workload& workload);

// Returns a warning with advice if the plan's history would need a lot of memory, and otherwise "".
std::string long_history_warning(const RunPlan& plan);

}  // namespace faultrig
