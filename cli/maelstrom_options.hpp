// Accepts Maelstrom's workloads and flags, and the goals of its challenges.
#pragma once

#include <string>

#include "cli/commands.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "runner/program_target.hpp"

namespace faultrig {

// What somebody who comes from Maelstrom types: its names of workloads and flags, and a program
// where others name a manifest (runner/program_target.hpp).
//
// `faultrig run ./solution -w broadcast` is then a run of five plain programs, n0 to n4, each of
// which gets the topology of a grid, and without faults, as there.

// Gives a run of a program what Maelstrom would: no faults unless they are asked for, and its usual
// load; also what --challenge and --topology say. Throws UsageError.
void understand_maelstrom(RunFlags& flags);

// Replaces the name of Maelstrom for a workload by ours, with the options that make it the same.
// What the plan says already stays.
void understand_workload(RunPlan& plan);

// What to write here instead of a flag of `maelstrom test`; empty for other flags.
std::string flag_for(const std::string& maelstrom_flag);

// Goals beside a workload's promise, as flags and plans name them. `--challenge 3d` has the
// workload, nodes, clients, rate, latency and faults of that challenge of Gossip Glomers.

// What the challenge that the flags name says, where they do not say otherwise. Throws UsageError
// for an unknown one.
void apply_challenge(RunFlags& flags);

// Throws UsageError for an unknown challenge, for limits that cannot be read, and for an
// availability that is neither `total` nor a number from 0 to 1.
void check_goals(const RunPlan& plan);

}  // namespace faultrig
