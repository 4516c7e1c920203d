// The result of one run. It is the same type whether the run is at hand or is read from its folder
// (run_folder.hpp), and it is small enough to be kept for thousands of runs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "experiment/exit_code.hpp"
#include "experiment/findings.hpp"
#include "experiment/judged_run.hpp"
#include "reports/verdict_summary.hpp"

namespace faultrig {

struct RunResult : VerdictSummary {
  std::vector<Finding> findings;           // empty unless the run is invalid
  std::uint64_t updates_under_faults = 0;  // that succeeded
  Figures figures;                         // that a Lua workload measured

  // These are copied from the record of the run.
  std::string digest;  // empty unless the run was simulated
  std::string version;
  std::string interrupted;
  StopCause stopped_by = StopCause::other;

  // The first reason of the verdict that decided the validity, and its cause. Both are empty for a
  // valid run.
  std::string reason() const;
  WhyUnknown why() const;
  // Removes the verdict of this check, if there is one. The others then decide the validity.
  void ignore(std::string_view check);
};

RunResult result_of(const JudgedRun& run);
// The result of a run that did not get as far as a verdict.
RunResult unfinished_result(UnknownCause cause, std::string reason);

}  // namespace faultrig
