// Where faults are injected: the layout of the cluster, and the nodes that a fault's target
// selects.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/faults/roles.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/random.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/partition.hpp"

namespace faultrig {

// Selects the nodes that a fault affects: from roles ("leader", "minority") and names to nodes, at
// the moment it strikes.

// The words a plan may use instead of node names.
const std::vector<std::string>& target_roles();
// Joins a role and a service in the targets of an order: "minority of shard".
inline constexpr std::string_view within_service = " of ";

// How few nodes there may be for the fault to do anything. `targets` as the plan gives them.
std::size_t fewest_nodes(const FaultDescription& fault, const std::vector<std::string>& targets);

// The kinds that a family stands for where a plan names it as a whole: those that chance may draw,
// that systems promise to survive, and that can do anything with so few nodes. `targets` as the
// plan gives them.
std::vector<std::string> useful_kinds(std::string_view family, std::size_t nodes,
                                      const std::vector<std::string>& targets = {});

// Whether a fault that chooses for itself leaves no majority of so many nodes up and in touch.
bool takes_majority(const FaultDescription& fault, std::size_t nodes);

struct ResolvedTargets {
  std::vector<std::string> nodes;  // in the order of the cluster, each once
  std::string note;  // "the leader is not known, so a node at random"; empty when all is plain
};

// `words` are roles or node names; others are left out. A minority of one or two nodes is empty.
ResolvedTargets resolve_targets(const std::vector<std::string>& words,
                                const std::vector<std::string>& nodes, const Leadership& leadership,
                                Random& random);

// Chooses whom the orders of one run mean, with the cluster and its leader as they are now. All
// faults share it, since what is left open is drawn from one stream of chance.
class Aim {
 public:
  // `cluster` and `roles` must outlive this.
  Aim(Cluster& cluster, const Roles& roles, Random random, std::set<NodeName> spared = {})
      : cluster_(cluster), roles_(roles), random_(random), spared_(std::move(spared)) {}

  Random& random() { return random_; }
  // The targets as ordered, else as the kind chooses.
  std::vector<std::string> words_of(const FaultOrder& order);
  ResolvedTargets resolve(const std::vector<std::string>& words);
  // "n1 n3", or that there is nobody; with the note.
  std::string detail_of(const std::vector<std::string>& words, const ResolvedTargets& chosen) const;
  // A node that does not run is not called the leader, whatever its last trace line said.
  Leadership leadership();
  // Where all that were chosen by role are dead, as many others that live; none where all are.
  void prefer_alive(const std::vector<std::string>& words, ResolvedTargets& chosen);

 private:
  std::vector<NodeName> candidates() const;

  Cluster& cluster_;
  const Roles& roles_;
  Random random_;
  std::set<NodeName> spared_;  // never chosen
};

// Where faults can be injected, as far as it is known before anything runs: so that a plan's faults
// are understood, or refused, before a folder is made or a process started.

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
  bool is_application = false;     // so there is no majority to keep
  std::set<NodeName> spared = {};  // the replicas of services with `faults = false`
  std::chrono::milliseconds progress_deadline = {};  // as a user's manifest states it; 0: none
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
