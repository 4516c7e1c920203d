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

// Returns the roles that a plan may use instead of node names, such as "leader" and "minority".
const std::vector<std::string>& target_roles();
// Joins a role and a service in the targets of an order: "minority of shard".
inline constexpr std::string_view within_service = " of ";

// Returns the smallest cluster size at which the fault, with the plan's `targets`, has any effect.
std::size_t fewest_nodes(const FaultDescription& fault, const std::vector<std::string>& targets);

// Expands a family that a plan names into its kinds: those that may be drawn at random, that
// systems normally claim to survive, and that have an effect with this many nodes and the plan's
// `targets`.
std::vector<std::string> useful_kinds(std::string_view family, std::size_t nodes,
                                      const std::vector<std::string>& targets = {});

// Returns whether the fault, with its default targets, leaves a cluster of this size without a
// running, connected majority.
bool takes_majority(const FaultDescription& fault, std::size_t nodes);

struct ResolvedTargets {
  std::vector<std::string> nodes;  // in the order of the cluster, each once
  std::string note;  // explains a substitution, as when the leader is unknown; usually empty
};

// Resolves the roles and node names in `words` to nodes, and ignores anything else. In a cluster of
// one or two nodes, "minority" selects none.
ResolvedTargets resolve_targets(const std::vector<std::string>& words,
                                const std::vector<std::string>& nodes, const Leadership& leadership,
                                Random& random);

// Selects the nodes that each fault targets, from the current state of the cluster and its leader.
// All faults of a run share one instance, and so one random stream.
class Aim {
 public:
  // `cluster` and `roles` must outlive this.
  Aim(Cluster& cluster, const Roles& roles, Random random, std::set<NodeName> spared = {})
      : cluster_(cluster), roles_(roles), random_(random), spared_(std::move(spared)) {}

  Random& random() { return random_; }
  // Returns the order's roles or node names; if it has none, the kind's default or a random role.
  std::vector<std::string> targets_of(const FaultOrder& order);
  // Resolves roles and node names to nodes, leaving out the spared ones.
  ResolvedTargets resolve(const std::vector<std::string>& words);
  // Describes the selection, as in "n1 n3" or "no minority among 2 nodes", followed by its note.
  std::string detail_of(const std::vector<std::string>& words, const ResolvedTargets& chosen) const;
  // Returns the current leader. A node that is not running never counts, whatever its trace said
  // last.
  Leadership leadership();
  // If roles selected only dead nodes, replaces them with up to as many live ones, if there are
  // any.
  void prefer_alive(const std::vector<std::string>& words, ResolvedTargets& chosen);

 private:
  // Returns the nodes that faults may select: all except the spared ones.
  std::vector<NodeName> candidates() const;

  Cluster& cluster_;
  const Roles& roles_;
  Random random_;
  std::set<NodeName> spared_;  // nodes that are never chosen
};

// What is known about a cluster before it starts: its endpoints and the faults that it supports. It
// lets a plan's faults be validated before any folder or process is created.
struct FaultScene {
  std::string backend;
  std::vector<NodeName> nodes;
  std::vector<std::string> client_machines;
  // Returns why a capability is unsupported, or "" if it is supported, like Cluster::cannot.
  std::function<std::string(Capability)> cannot;
  std::vector<std::string> actions = {};  // the names of the manifest's [[operator]] actions
  bool knows_leader = true;               // the manifest says how to identify the leader
  // Who calls whom, as in "api -> db". Nothing if the scene was made without the manifest.
  std::optional<std::vector<std::string>> service_links = {};
  bool is_application = false;     // an application has no majority to keep
  std::set<NodeName> spared = {};  // the replicas of services with `faults = false`
  std::chrono::milliseconds progress_deadline = {};  // as a user's manifest states it; 0: none
};

// Returns the scene for a cluster that has not been created yet. The number of client hosts is up
// to the cluster, so the scene has every name that they could have.
FaultScene scene_before(std::string backend, int nodes,
                        std::function<std::string(Capability)> cannot, int first_node = 1);

// Returns the scene restricted to the faults for which the manifest declares what they need.
FaultScene with_manifest(FaultScene scene, const TargetManifest& manifest);

// The scene of an existing cluster, which must outlive it.
inline FaultScene scene_of(const Cluster& cluster) {
  return {cluster.backend(), cluster.nodes(), cluster.client_machines(),
          [&cluster](Capability capability) { return cluster.cannot(capability); }};
}

}  // namespace faultrig
