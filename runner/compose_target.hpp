// A compose file as a target: its services are the nodes, and the manifest is provisional. What
// the file and the plan leave open about the clients is decided once the services listen
// (compose_start.hpp).
#pragma once

#include <memory>
#include <string>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/backends.hpp"
#include "live/compose/client_choice.hpp"
#include "live/compose/services.hpp"

namespace faultrig {

struct ComposeTarget {
  std::shared_ptr<const live::Services> services;  // with the plan's settings merged in
  TargetManifest manifest;
};

// Builds the target from the file's services and the plan's `target.ask` and [client]. Throws
// UsageError.
ComposeTarget compose_target(live::Services services, const RunPlan& plan);
// Returns a manifest from the compose file alone, for a stored run or a listing. It may lack
// clients.
TargetManifest manifest_of_compose(const std::string& path);

// Makes the plan run on Docker, with the target's services as its nodes.
void take_services(const ComposeTarget& target, RunPlan& plan);
// Returns the factory for the target's cluster of containers.
live::ReadyBackend machines_of(const ComposeTarget& target, const RunPlan& plan);
// Returns the user's explicit choices for the clients. The result has no protocols if the clients
// do not talk to a known database.
live::ClientPreference client_preference(const live::Services& services, const RunPlan& plan);
// Returns the notice to print before the run: how the file was interpreted, and what is ignored.
std::string words_before_start(const ComposeTarget& target, const RunPlan& plan);

}  // namespace faultrig
