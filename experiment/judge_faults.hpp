// Checks that the faults took effect. A run whose faults never took effect, that was cut short, or
// that did not come back to life afterwards with every node has shown nothing, however clean its
// history looks.
#pragma once

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Checker "faults": valid, or unknown with Inactivity. A single fault without effect is only
// marked in the list of faults; a family that never took effect makes it unknown. With a swarm,
// which asks for no family, it is unknown when no fault at all did.
Verdict judge_faults(const RunRecord& record);

}  // namespace faultrig
