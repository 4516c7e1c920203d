#include "experiment/link_use.hpp"

#include <optional>

namespace faultrig {

void note_link_use(Cluster& cluster, RunRecord& record) {
  const LinkControl* const links = cluster.controls().links;
  if (links == nullptr) return;
  bool has_data = false;
  for (const NodeName& from : cluster.nodes()) {
    for (const NodeName& to : cluster.nodes()) {
      if (from == to) continue;
      const std::optional<LinkUse> use = links->use(from, to);
      if (!use) return;
      has_data |= use->carried_data;
      for (const int port : use->closed_ports) record.closed_ports.push_back({from, to, port});
    }
  }
  record.has_silent_nodes = !has_data && cluster.nodes().size() > 1;
}

}  // namespace faultrig
