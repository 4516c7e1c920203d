// Removes or shrinks the nodes' data folders after a live run.
#pragma once

#include "harness/plan/manifest.hpp"
#include "harness/store.hpp"

namespace faultrig {

// With `keep_data = false`, this moves the files that `logs.keep` names to nodes/NAME/logs, and
// then removes nodes/NAME/data and the node's changes to /etc and /var. In files that are kept,
// runs of zeros become holes, because databases reserve hundreds of megabytes. Errors are ignored.
void tidy_node_data(const RunFolder& folder, const TargetManifest& manifest);

}  // namespace faultrig
