// One look at the history of a long run while it goes on: judge it, and drop what is old and can no
// longer matter (workloads/sieves.hpp).
//
// A history that is cut off in the middle may lack what is merely late, so a lost element is only a
// suspicion here: its surroundings stay, and the end of the run decides. Everything else that the
// checkers find is certain. Pure; cost: that of reading and checking the text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/plan.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Gives the lines of a history the indices 0, 1, 2 ... again, when some have been dropped.
class LineNumbers {
 public:
  // `line`: as a run stores it, without its end. One of the nemesis has no index and stays as it
  // is.
  std::string next(std::string_view line);

 private:
  std::int64_t events_ = 0;
};

struct Sifted {
  std::string anomaly;  // what is certain, in a clause; then nothing is dropped and `text` is empty
  std::string text;     // the lines that stay
  LineNumbers numbers;  // for the lines that follow them
  Time whole_from{};    // nothing that ended later is dropped
  std::int64_t dropped = 0;         // operations
  std::vector<std::string> doubts;  // why the checkers could not decide it
};

// `text`: whole lines of history.jsonl. Operations that ended before `before` may go. Requires
// workload.sieve, and uses nothing of the workload that a run changes. Throws HistoryError.
Sifted sift(std::string_view text, const Workload& workload, Time before,
            const CheckBudget& budget);

// Throws UsageError, with its place, where the plan has `keep_last` and something that needs the
// whole history.
void refuse_what_needs_everything(const RunPlan& plan, const Workload& workload);

// That the history of such a run would take much memory, and what helps; empty if it would not.
std::string why_too_long(const RunPlan& plan);

}  // namespace faultrig
