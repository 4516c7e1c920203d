// A target whose nodes are programs spoken to over standard input and output, for a simulation.
//
// The floors above run it like a bundled one; only here processes are started.
#pragma once

#include "harness/node/simulated_target.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig::live {

// The target of a manifest with `node.stdio`. All manifests with the same program share one until
// the process ends. Its `check` starts the program once and lets it take its first step: it throws
// UsageError when the program cannot be stepped, EnvironmentError when it cannot be started or gets
// no further.
const SimulatedTarget* stepped_target(const TargetManifest& manifest);

}  // namespace faultrig::live
