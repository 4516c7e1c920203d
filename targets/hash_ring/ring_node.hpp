// A balancer that shares keys out among the nodes that it hears (placement.hpp). Balancers do not
// talk about keys: those that know the same nodes come to the same result. Nothing is written down.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "harness/node/config_options.hpp"
#include "targets/hash_ring/placement.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/small_structs.hpp"

namespace faultrig::hash_ring {

using Heartbeat = NumberMessage<"heartbeat">;
using PeerMessage = std::variant<Heartbeat>;

struct Config : RingShape {
  std::int64_t beat_ms = 50;
  std::int64_t dead_ms = 200;
};
inline const std::vector<ConfigOptionOf<Config>>& config_options() {
  static const std::vector<ConfigOptionOf<Config>> options = {
      {"keys", &Config::keys, 1, 10'000, "keys to be shared out"},
      {"points", &Config::points, 1, 1'000, "of each node on the ring"},
      {"load-percent", &Config::load_percent, 1, 100'000, "of the mean load that a node may have"},
      {"beat-ms", &Config::beat_ms, 1, 60'000, "time between two signs of life"},
      {"dead-ms", &Config::dead_ms, 2, 600'000, "after which a silent node leaves the ring"},
  };
  return options;
}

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
