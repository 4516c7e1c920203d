// Goals beside a workload's promise, as flags and plans name them. `--challenge 3d` has the
// workload, nodes, clients, rate, latency and faults of that challenge of Gossip Glomers.
#pragma once

#include "cli/commands.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// What the challenge that the flags name says, where they do not say otherwise. Throws UsageError
// for an unknown one.
void apply_challenge(RunFlags& flags);

// Throws UsageError for an unknown challenge, for limits that cannot be read, and for an
// availability that is neither `total` nor a number from 0 to 1.
void check_goals(const RunPlan& plan);

}  // namespace faultrig
