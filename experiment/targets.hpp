// The reference systems that can be simulated. The build generates their table from the list in
// CMakeLists.txt.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Returns the simulated form of the program that the manifest's nodes run, whatever the manifest is
// called. Returns null if the program cannot be simulated.
const SimulatedTarget* find_simulated_target(const TargetManifest& manifest);
// Returns the names of the reference systems in this build.
std::vector<std::string> simulated_targets();

// A hook that returns the simulated form of a program that communicates over standard input and
// output (harness/plan/wrapped_commands.hpp). It is null unless the executable can start processes
// and has set it. It is thread-safe, and its result lives as long as the process.
inline const SimulatedTarget* (*find_program_target)(const TargetManifest& manifest) = nullptr;

// Returns the target's options: the manifest's defaults, overridden by the plan. Throws UsageError
// for an option that the manifest does not have.
std::map<std::string, Value> target_options(const RunPlan& plan, const TargetManifest& manifest);

// Throws UsageError if a reference system's options are invalid, conflict with each other, or do
// not fit the plan's node count, workload or clocks. The rules are the same on every backend.
void check_target(const RunPlan& plan, const TargetManifest& manifest);
// How much longer than its manifest says a reference system may take to converge in this live run.
// Throws what check_target does.
std::chrono::milliseconds convergence_delay(const RunPlan& plan, const TargetManifest& manifest);
// A warning if the options of a reference system keep this live run from checking its manifest's
// [convergence] and its rules that count from healing; usually empty. Throws what check_target
// does.
std::string skipped_deadlines(const RunPlan& plan, const TargetManifest& manifest);

}  // namespace faultrig
