// A node that is given a wrong port for its peer or database keeps running, but its replication or
// work never happens. The switch sees the refused connections, whatever the node logs.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Makes an invalid run unknown if such a port can explain its anomalies, and otherwise adds a
// warning. An invalid cluster whose nodes never sent each other anything gets a hint.
void doubt_wrong_ports(JudgedRun& run, const TargetManifest& manifest);

}  // namespace faultrig
