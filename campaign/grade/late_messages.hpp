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
// Does the same for the messages before a run's anomaly. Returns none unless the run was simulated.
// Cost: the run is simulated once more, and its messages are sorted.
std::vector<std::string> late_messages(const Runner& runner, const JudgedRun& run);

}  // namespace faultrig
