#include "harness/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"
#include "harness/random.hpp"

namespace faultrig {

void Cluster::unsupported(Capability capability) const {
  throw EnvironmentError(fmt::format("the {} backend does not support", backend()),
                         std::string(to_string(capability)), 0, cannot(capability));
}

int MemberControl::begin_removal(const NodeName& node, const NodeName&) {
  throw EnvironmentError("cannot send a membership change from node", node, 0);
}

std::string_view to_string(Capability capability) {
  switch (capability) {
    case Capability::cut:
      return "cut";
    case Capability::reject:
      return "reject";
    case Capability::jam:
      return "jam";
    case Capability::packet:
      return "packet";
    case Capability::client_links:
      return "client links";
    case Capability::kill:
      return "kill";
    case Capability::terminate:
      return "terminate";
    case Capability::upgrade:
      return "upgrade";
    case Capability::operator_actions:
      return "operator actions";
    case Capability::removal_at_leader:
      return "removal at the leader";
    case Capability::pause:
      return "pause";
    case Capability::stall:
      return "stall";
    case Capability::power:
      return "power";
    case Capability::clock:
      return "clock";
    case Capability::disk:
      return "disk";
    case Capability::crash_points:
      return "crash points";
    case Capability::disk_errors:
      return "disk errors";
    case Capability::members:
      return "members";
  }
  return "?";
}

std::string describe(const Connectivity& measured) {
  if (measured.broken.empty()) return "no pair could be probed";
  const Connectivity::Broken& first = measured.broken.front();
  return fmt::format("{} of {} links, starting with {} -> {}: {}", measured.broken.size(),
                     measured.pairs, first.from, first.to, first.why);
}

std::vector<NodeName> draw_core(const Cluster& cluster, std::uint64_t seed) {
  std::vector<NodeName> core = cluster.nodes();
  Random(seed).fork("core").shuffle(core);
  core.resize(core.size() / 2 + 1);
  std::ranges::sort(core);
  return core;
}

void cut_off_all_but(const std::vector<NodeName>& core, Cluster& cluster) {
  if (!cluster.cannot(Capability::cut).empty()) return;
  LinkRule cut;
  cut.block = LinkRule::Block::drop;
  std::vector<std::string> ends = cluster.nodes();
  const auto& clients = cluster.client_machines();
  ends.insert(ends.end(), clients.begin(), clients.end());
  for (const NodeName& node : cluster.nodes()) {
    if (std::ranges::count(core, node) > 0) continue;
    for (const std::string& other : ends) {
      if (other == node) continue;
      cluster.links().set_link(node, other, cut);
      cluster.links().set_link(other, node, cut);
    }
  }
}

std::string_view to_string(NodeState state) {
  switch (state) {
    case NodeState::stopped:
      return "stopped";
    case NodeState::running:
      return "running";
    case NodeState::paused:
      return "paused";
    case NodeState::exited:
      return "exited";
  }
  return "?";
}

}  // namespace faultrig
