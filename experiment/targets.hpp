// The bundled targets, which can be simulated: one plain table, which the build makes of the list
// in CMakeLists.txt.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// The bundled target whose program the nodes of this manifest run, whatever it calls itself;
// nullptr for all others: their program is all there is of them.
const SimulatedTarget* find_simulated_target(const TargetManifest& manifest);
std::vector<std::string> simulated_targets();

// Simulates targets whose programs speak over standard input and output
// (harness/plan/wrapped_commands.hpp); set by the program that may start processes, else nullptr.
// What it returns lives as long as the process; any thread may call.
inline const SimulatedTarget* (*find_program_target)(const TargetManifest& manifest) = nullptr;

// The target's own options: the manifest's defaults, and over them what the plan says. Throws
// UsageError for an option that the manifest does not have.
std::map<std::string, Value> target_options(const RunPlan& plan, const TargetManifest& manifest);

// Throws UsageError for options that the target, one of the table above, cannot run with: alone,
// together, or with so many nodes, this workload and these clocks. The same on every backend.
void check_target(const RunPlan& plan, const TargetManifest& manifest);
// How much longer than its manifest says a reference system may take to converge in this live run.
// Throws what check_target does.
std::chrono::milliseconds convergence_delay(const RunPlan& plan, const TargetManifest& manifest);
// A warning if the options of a reference system keep this live run from checking its manifest's
// [convergence] and its rules that count from healing; usually empty. Throws what check_target
// does.
std::string skipped_deadlines(const RunPlan& plan, const TargetManifest& manifest);

}  // namespace faultrig
