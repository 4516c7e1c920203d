// A simulated target whose nodes are external programs that use standard input and output.
//
// The higher layers run it like a built-in target; only this folder starts processes.
#pragma once

#include "harness/node/simulated_target.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig::live {

// Returns the target for a manifest with `node.stdio`. Manifests with the same program share one,
// which lives until the process exits. Its `check` starts the program and runs its first step. That
// throws UsageError if the program cannot be stepped, and EnvironmentError if it fails to start or
// to finish the step.
const SimulatedTarget* stepped_target(const TargetManifest& manifest);

// Ends the idle processes of these targets. The next run then finds no global variable that an
// earlier one has set.
void discard_idle_programs();

}  // namespace faultrig::live
