// Accepts Maelstrom's workloads and flags, the goals of its challenges, and a program in place of a
// manifest (runner/program_target.hpp).
//
// As in Maelstrom, `faultrig run ./solution -w broadcast` runs five copies of the program, n0 to
// n4, with a grid topology and without faults.
#pragma once

#include <string>

#include "cli/commands.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "runner/program_target.hpp"

namespace faultrig {

// Applies Maelstrom's defaults if the target is a program: its load, and no faults unless
// requested. Also applies --challenge and --topology. Throws UsageError.
void understand_maelstrom(RunFlags& flags);

// Translates a Maelstrom workload name into faultrig's, and adds the options that make them
// equivalent. Options that the plan already sets are kept.
void translate_maelstrom_workload(RunPlan& plan);

// Returns a hint that says what to use in place of a flag of `maelstrom test`, or an empty string
// for other flags.
std::string flag_for(const std::string& maelstrom_flag);

// Fills in the workload, nodes, clients, rate, latency and faults of the Gossip Glomers challenge
// that --challenge names, unless other flags set them. Throws UsageError for an unknown challenge.
void apply_challenge(RunFlags& flags);

// Throws UsageError for an unknown challenge, for limits that cannot be read, and for an
// availability that is neither `total` nor a number from 0 to 1.
void check_goals(const RunPlan& plan);

}  // namespace faultrig
