// Notices a bank whose balances change at a restart by more than its transfers explain.
#pragma once

#include <string>

#include "experiment/checked_run.hpp"

namespace faultrig {

// Describes the first such change, or returns "". Any transfer may have been ignored, so this also
// works for a bank that declines silently. It returns "" if the balances jump at other times too,
// as with stale reads or background work.
std::string describe_jump_at_restart(const JudgedRun& run);

}  // namespace faultrig
