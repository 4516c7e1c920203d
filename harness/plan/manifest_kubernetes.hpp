// A manifest with a [kubernetes] table describes pods that are running already. The backend reads
// the table itself (live/kubernetes/kubernetes_options.hpp).
#pragma once

#include "harness/plan/manifest.hpp"

namespace faultrig {

struct TomlTable;

// Call this before the node is read. Throws UsageError for keys that would set up or start a node.
void read_pods(const TomlTable& root, TargetManifest& manifest);

bool describes_pods(const TargetManifest& manifest);

}  // namespace faultrig
