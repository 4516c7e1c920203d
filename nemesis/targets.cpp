#include "nemesis/targets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest_services.hpp"

namespace faultrig {
namespace {

std::vector<std::string> sample(std::vector<std::string> nodes, std::size_t count, Random& random) {
  random.shuffle(nodes);
  nodes.resize(std::min(count, nodes.size()));
  return nodes;
}

bool is_role(const std::string& word) { return std::ranges::count(target_roles(), word) > 0; }

}  // namespace

const std::vector<std::string>& target_roles() {
  static const std::vector<std::string> roles = {"leader", "random", "minority", "majority", "all"};
  return roles;
}

std::size_t fewest_nodes(const FaultDescription& fault, const std::vector<std::string>& targets) {
  if (fault.family == FaultFamily::partition) return fault.min_nodes;  // draws its own side
  const std::vector<std::string>& chosen = targets.empty() ? fault.usual_targets : targets;
  const bool only_minority =
      !chosen.empty() &&
      std::ranges::all_of(chosen, [](const std::string& word) { return word == "minority"; });
  return only_minority ? 3 : fault.min_nodes;
}

std::vector<std::string> useful_kinds(std::string_view family, std::size_t nodes,
                                      const std::vector<std::string>& targets) {
  std::vector<std::string> kinds = drawable_kinds(family);
  std::erase_if(kinds, [&](const std::string& kind) {
    const FaultDescription& fault = *find_fault(kind);
    return fault.use == FaultUse::unpromised || nodes < fewest_nodes(fault, targets);
  });
  return kinds;
}

bool takes_majority(const FaultDescription& fault, std::size_t nodes) {
  const bool has_minority = nodes > majority_of(nodes);
  switch (fault.quorum) {
    case QuorumEffect::none:
      return false;
    case QuorumEffect::clients:
      return nodes == 1;  // and one client machine
    case QuorumEffect::minority:
      return !has_minority;
    case QuorumEffect::half:
      return !has_minority || nodes % 2 == 0;
    case QuorumEffect::majority:
      break;
  }
  return true;
}

ResolvedTargets resolve_targets(const std::vector<std::string>& words,
                                const std::vector<std::string>& nodes, const Leadership& leadership,
                                Random& random) {
  std::set<std::string> chosen;
  std::string note;
  const std::size_t majority = majority_of(nodes.size());
  for (const std::string& word : words) {
    std::vector<std::string> picked = {word};
    if (const std::size_t of = word.find(within_service); of != std::string::npos) {
      const auto replicas = replicas_among(nodes, word.substr(of + within_service.size()));
      Leadership own;
      if (std::ranges::count(replicas, leadership.leader) > 0) own.leader = leadership.leader;
      picked = resolve_targets({word.substr(0, of)}, replicas, own, random).nodes;
    } else if (word == "leader" && leadership.leader) {
      picked = {*leadership.leader};
    } else if (word == "leader") {
      picked = sample(leadership.stand_ins.empty() ? nodes : leadership.stand_ins, 1, random);
      note = leadership.note();
    } else if (word == "random") {
      picked = sample(nodes, 1, random);
    } else if (word == "minority") {
      picked = sample(nodes, nodes.size() - majority, random);
    } else if (word == "majority") {
      picked = sample(nodes, majority, random);
    } else if (word == "all") {
      picked = nodes;
    }
    chosen.insert(picked.begin(), picked.end());
  }
  std::vector<std::string> resolved;
  for (const std::string& node : nodes) {
    if (chosen.contains(node)) resolved.push_back(node);
  }
  return {resolved, note};
}

std::vector<std::string> Aim::targets_of(const FaultOrder& order) {
  if (!order.targets.empty()) return order.targets;
  const FaultDescription* fault = find_fault(order.kind);
  if (fault != nullptr && !fault->usual_targets.empty()) return fault->usual_targets;
  const bool may_be_all = fault == nullptr || fault->may_strike_all;
  const char* choices[] = {"random", cluster_.nodes().size() > 2 ? "minority" : "random", "all"};
  return {choices[random_.below(may_be_all ? 3 : 2)]};
}

std::vector<NodeName> Aim::candidates() const {
  std::vector<NodeName> nodes = cluster_.nodes();
  std::erase_if(nodes, [&](const NodeName& node) { return spared_.contains(node); });
  return nodes;
}

ResolvedTargets Aim::resolve(const std::vector<std::string>& words) {
  const std::vector<NodeName> nodes = candidates();
  if (nodes.empty()) return {};
  return resolve_targets(words, nodes, leadership(), random_);
}

std::string Aim::detail_of(const std::vector<std::string>& words,
                           const ResolvedTargets& chosen) const {
  std::string detail =
      chosen.nodes.empty()
          ? fmt::format("no {} among {} nodes", fmt::join(words, " "), cluster_.nodes().size())
          : fmt::format("{}", fmt::join(chosen.nodes, " "));
  if (!chosen.note.empty()) detail += "; " + chosen.note;
  return detail;
}

Leadership Aim::leadership() {
  Leadership found;
  if (!roles_.leader()) return found;
  // A machine that cannot tell will refuse the fault as well, and that is recorded.
  try {
    const NodeState state = cluster_.status(*roles_.leader()).state;
    if (state == NodeState::running) {
      found.leader = roles_.leader();
      return found;
    }
    found.why_unknown =
        fmt::format("{}, the last known leader, is {}", *roles_.leader(), to_string(state));
    for (const std::string& node : candidates()) {
      if (cluster_.status(node).state == NodeState::running) found.stand_ins.push_back(node);
    }
  } catch (const EnvironmentError&) {
    // Whom nobody can ask about is no target; what strikes next says what is wrong.
  }
  return found;
}

void Aim::prefer_alive(const std::vector<std::string>& words, ResolvedTargets& chosen) {
  if (!std::ranges::all_of(words, is_role)) return;
  const auto is_alive = [&](const std::string& node) {
    const NodeState state = cluster_.status(node).state;
    return state == NodeState::running || state == NodeState::paused;
  };
  try {
    if (std::ranges::any_of(chosen.nodes, is_alive)) return;
    std::vector<std::string> alive;
    std::ranges::copy_if(candidates(), std::back_inserter(alive), is_alive);
    while (alive.size() > chosen.nodes.size()) {
      alive.erase(alive.begin() + static_cast<std::ptrdiff_t>(random_.below(alive.size())));
    }
    if (!alive.empty()) chosen.nodes = std::move(alive);
  } catch (const EnvironmentError&) {
    // As above.
  }
}

FaultScene scene_before(std::string backend, int nodes,
                        std::function<std::string(Capability)> cannot, int first_node) {
  FaultScene scene{std::move(backend), {}, {}, std::move(cannot)};
  for (int i = 1; i <= nodes; ++i) {
    scene.nodes.push_back(fmt::format("n{}", first_node + i - 1));
    scene.client_machines.push_back(fmt::format("c{}", i));
  }
  return scene;
}

FaultScene with_manifest(FaultScene scene, const TargetManifest& manifest) {
  const Membership& membership = manifest.membership;
  std::map<Capability, std::string> missing;
  if (!membership.is_given()) {
    missing[Capability::members] =
        "the manifest does not say how a node joins and leaves the cluster ([membership] add and "
        "remove)";
  } else if (traits_of(scene.backend).is_simulated &&
             (membership.add.request.is_nil() || membership.remove.request.is_nil())) {
    missing[Capability::members] =
        "the manifest changes the membership with commands, but simulated nodes accept only "
        "requests (add = { type = \"add_member\", ... })";
  }
  scene.service_links = service_links(manifest);
  scene.is_application = is_application(manifest);
  scene.progress_deadline = manifest.progress.fixed;
  for (const Service& service : manifest.services) {
    if (!service.is_spared) continue;
    for (std::string& node : replica_names(service)) scene.spared.insert(std::move(node));
  }
  scene.knows_leader = !manifest.leader_event.empty();
  if (!scene.knows_leader) {
    missing[Capability::removal_at_leader] =
        "the manifest does not say how to identify the leader ([roles])";
  }
  if (manifest.actions.empty()) {
    missing[Capability::operator_actions] = "the manifest declares no action ([[operator]])";
  }
  if (manifest.upgrade.empty()) {
    missing[Capability::upgrade] = "the manifest names no second build ([upgrade])";
  }
  for (const ManifestAction& action : manifest.actions) scene.actions.push_back(action.name);
  scene.cannot = [missing, others = std::move(scene.cannot)](Capability capability) {
    const auto why = missing.find(capability);
    return why == missing.end() ? others(capability) : why->second;
  };
  return scene;
}

}  // namespace faultrig
