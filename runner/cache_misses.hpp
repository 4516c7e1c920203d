// Rules out that a cache's stale reads are only misses. A cache may evict a value, or start empty
// after a restart, whereas an application that reads through to its database may not.
//
// Cost: none unless the run is invalid; then one more check of freshness.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Makes the verdict unknown if values that had been read went missing, no read is stale in any
// other way, and the plan does not say whether misses are allowed.
void doubt_cache_misses(JudgedRun& run, const TargetManifest& manifest, const Options& client);

}  // namespace faultrig
