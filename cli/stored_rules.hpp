// `faultrig check RUN --rules ...`: checks what the nodes of a stored run logged against rules that
// may be newer than the run.
//
// An event's time is when the run saw the log grow, at most a tenth of a second late. So every
// stored run, even a simulated one, is checked like a live run, in which the order of events on
// different nodes is unknown. Cost: reading the logs; memory for the events that the rules name.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Checks the run's logs, and replaces the violations in `record` with the result. `rules` has the
// syntax of `run --rules`, and may also name manifests, which supply rules and log patterns. By
// default the patterns are those of the run's own manifest. Throws UsageError.
void check_stored_rules(const std::filesystem::path& run, const std::string& rules,
                        RunRecord& record);

// Checks logs that were recorded outside faultrig: one per node, complete from its first start.
// They have no usable times, so violations are located by line. Throws UsageError.
Verdict check_logs(const std::vector<std::string>& files, const std::string& rules);

}  // namespace faultrig
