// A manifest for a single server may lack `nodes = 1`. faultrig then starts several copies of it,
// which know nothing of each other.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Returns whether the user's manifest neither states a size nor tells the nodes about each other.
bool may_be_single_server(const RunPlan& plan, const TargetManifest& manifest);

// Makes an invalid run unknown if nobody chose the number of nodes, the manifest does not tell them
// about each other, and none ever showed another's updates.
void doubt_unlinked_nodes(JudgedRun& run, const TargetManifest& manifest);

// Adds a warning to such a run if it is valid, as separate queues are.
void warn_of_unlinked_nodes(JudgedRun& run, const TargetManifest& manifest);

}  // namespace faultrig
