// A simulated target whose nodes are external programs that use standard input and output.
//
// The higher layers run it like a built-in target; only this folder starts processes.
#pragma once

#include "harness/node/simulated_target.hpp"
#include "harness/plan/manifest.hpp"
#include "live/stepped/program_pool.hpp"

namespace faultrig::live {

// Returns the target for a manifest with `node.stdio`. Manifests with the same program share one,
// which lives until the process exits. Its `check` starts the program and runs its first step. That
// throws UsageError if the program cannot be stepped, and EnvironmentError if it fails to start or
// to finish the step.
const SimulatedTarget* stepped_target(const TargetManifest& manifest);

// Returns the pool from which that target's nodes get their processes.
ProgramPool& program_pool_of(const TargetManifest& manifest);

}  // namespace faultrig::live
