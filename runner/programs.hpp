// Finds the programs that a manifest lists in [programs]: on PATH, in Debian's packages, or in
// conda-forge, in that order. Whatever the source, {packages}/programs has a link to each. Nothing
// is installed outside faultrig's cache.
#pragma once

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Fetches the manifest's packages or programs unless options replace them all, and sets
// `packages_folder` and `programs.tested_version`. Throws EnvironmentError.
void provide_programs(const RunPlan& plan, TargetManifest& manifest);

}  // namespace faultrig
