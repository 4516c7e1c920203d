// A node that is given a wrong address for its peer or database keeps running, but its replication
// or work never happens. The switch sees that, whatever the node logs.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Makes an invalid run unknown if a link that never worked explains its anomalies. Otherwise such a
// link gets a warning.
void doubt_wrong_addresses(JudgedRun& run, const TargetManifest& manifest);

}  // namespace faultrig
