// `faultrig check RUN --rules ...`: checks what the nodes of a stored run logged against rules that
// may be newer than the run.
//
// The times are those at which the run saw the logs grow, a tenth of a second late at most. So a
// stored run is checked as a live one is, a simulated run included: nobody knows which of two
// nodes' events came first. Cost: reading the logs; memory for the events that the rules name.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// `rules` as after `run --rules`, and manifests, which bring their rules and the events that they
// find in logs; without one the run's own says what to find. What is broken takes the place of what
// the record has. Throws UsageError.
void check_stored_rules(const std::filesystem::path& run, const std::string& rules,
                        RunRecord& record);

// The same of logs that no run of ours has left, one of each node: whole from its first start on.
// They tell no times, so lines are named. Throws UsageError.
Verdict check_logs(const std::vector<std::string>& files, const std::string& rules);

}  // namespace faultrig
