// Finds the reordered messages that may explain why a student's program failed.
#pragma once

#include <string>
#include <vector>

#include "experiment/simulated_run.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Describes the few messages that reached a node longest after newer ones, one sentence each, in
// order of arrival. Students seldom expect such messages, and the damage often shows only seconds
// later, so the explanation of a failure names them.
std::vector<std::string> late_messages(const MessageLog& log);
// Describes the most delayed, reordered messages before the run's anomaly, one sentence each. It
// simulates the run again to get them, and returns none for a run that was not simulated.
std::vector<std::string> late_messages(const Runner& runner, const JudgedRun& run);

}  // namespace faultrig
