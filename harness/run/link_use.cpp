#include "harness/run/link_use.hpp"

#include <algorithm>

namespace faultrig {

bool NodeLinks::is_isolated(const NodeName& node) const {
  return std::ranges::none_of(
      calls, [&](const auto& call) { return call.first == node || call.second == node; });
}

std::optional<NodeLinks> read_node_links(Cluster& cluster) {
  LinkControl* const control = cluster.controls().links;
  if (control == nullptr) return std::nullopt;
  NodeLinks links;
  for (const NodeName& from : cluster.nodes()) {
    for (const NodeName& to : cluster.nodes()) {
      if (from == to) continue;
      std::optional<LinkUse> use = control->use(from, to);
      if (!use) return std::nullopt;
      for (const ClosedPort& port : use->closed_ports) {
        links.refused.push_back({from, to, port});
        if (port.is_udp) std::erase(use->udp_targets, port.number);
      }
      if (use->has_connected || !use->udp_targets.empty()) links.calls.emplace(from, to);
    }
  }
  return links;
}

}  // namespace faultrig
