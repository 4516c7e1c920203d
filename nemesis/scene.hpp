// Where faults can be injected, as far as it is known before anything runs: so that a plan's faults
// are understood, or refused, before a folder is made or a process started.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

struct FaultScene {
  std::string backend;
  std::vector<NodeName> nodes;
  std::vector<std::string> client_machines;
  // As Cluster::cannot: why it cannot be done; empty when it can.
  std::function<std::string(Capability)> cannot;
  std::vector<std::string> actions = {};  // the names of the manifest's [[operator]] actions
  bool knows_leader = true;               // the manifest says how to identify the leader
  // Who calls whom, as in "api -> db". Nothing if the scene was made without the manifest.
  std::optional<std::vector<std::string>> service_links = {};
  bool is_application = false;  // so there is no majority to keep
};

// The scene of a cluster that is not there yet. Where clients have one machine or many is the
// cluster's affair, so every name that they may have is known.
FaultScene scene_before(std::string backend, int nodes,
                        std::function<std::string(Capability)> cannot, int first_node = 1);

// The same scene without the faults that need something the manifest does not declare.
FaultScene with_manifest(FaultScene scene, const TargetManifest& manifest);

// The scene of an existing cluster, which must outlive it.
inline FaultScene scene_of(const Cluster& cluster) {
  return {cluster.backend(), cluster.nodes(), cluster.client_machines(),
          [&cluster](Capability capability) { return cluster.cannot(capability); }};
}

}  // namespace faultrig
