// Which nodes have reached each other during a run. runner/wrong_addresses.hpp draws the
// conclusions.
#pragma once

#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"

namespace faultrig {

struct RefusedCall {
  NodeName caller;
  NodeName server;
  ClosedPort port;
};

struct NodeLinks {
  // The pairs of a caller and a server: the first has sent a datagram to an open port of the
  // second, or has opened a connection that carried data.
  std::set<std::pair<NodeName, NodeName>> calls;
  std::vector<RefusedCall> refused;

  bool has_exchanged(const NodeName& one, const NodeName& other) const {
    return calls.contains({one, other}) || calls.contains({other, one});
  }
  // Whether the node has exchanged no data with any other.
  bool is_isolated(const NodeName& node) const;
};

// Returns nothing if the backend does not see packets. Call it while the nodes still run.
std::optional<NodeLinks> read_node_links(Cluster& cluster);

}  // namespace faultrig
