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
  std::shared_ptr<const live::Services> services;  // its wish includes what the plan says
  TargetManifest manifest;
};

// `plan` may say more than the file: target.ask and what stands under [client]. Throws UsageError.
ComposeTarget compose_target(live::Services services, const RunPlan& plan);
// The manifest by the file alone, with or without clients: for a stored run or a list.
TargetManifest manifest_of_compose(const std::string& path);

// Puts the target's nodes into the plan: on docker, by the names of their services.
void take_services(const ComposeTarget& target, RunPlan& plan);
live::ReadyBackend machines_of(const ComposeTarget& target, const RunPlan& plan);
// What the user has settled. It has no protocols if the clients do not speak to a known database.
live::ClientPreference client_preference(const live::Services& services, const RunPlan& plan);
// How the file was read and what is ignored in it: for the terminal, before the start.
std::string words_before_start(const ComposeTarget& target, const RunPlan& plan);

}  // namespace faultrig
