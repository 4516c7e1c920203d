// The messages that reached a node long after newer ones had. Students seldom expect them, and the
// damage that they do often shows only seconds later, so a failure's explanation names them.
//
// Cost: the run is simulated once more, and its messages are sorted.
#pragma once

#include <string>
#include <vector>

#include "experiment/checked_run.hpp"
#include "harness/run/message_log.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// A sentence for each of the few that were overtaken by most, in the order of their arrival.
std::vector<std::string> late_messages(const MessageLog& log);
// Those before the anomaly of a run that this runner made. Empty unless it was simulated.
std::vector<std::string> late_messages(const Runner& runner, const JudgedRun& run);

}  // namespace faultrig
