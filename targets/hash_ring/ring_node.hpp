// A balancer that shares keys out among the nodes that it hears (placement.hpp). Balancers do not
// talk about keys: those that know the same nodes come to the same result. Nothing is written down.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "targets/hash_ring/options.hpp"
#include "targets/hash_ring/placement.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/small_structs.hpp"

namespace faultrig::hash_ring {

using Heartbeat = NumberMessage<"heartbeat">;
using PeerMessage = std::variant<Heartbeat>;

class RingNode final : public ClusterNode<RingNode, PeerMessage, NoRecord, bool> {
 public:
  explicit RingNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(servers_.size()) + " servers"; }

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Heartbeat&) { heard_[from] = now(); }

  Config config_;
  BugSet bugs_;
  std::uint64_t life_ = 0;
  std::map<Place, NodeTime> heard_;
  std::vector<Server> servers_;  // of the last answer
  Value::Map answer_;
};

}  // namespace faultrig::hash_ring
