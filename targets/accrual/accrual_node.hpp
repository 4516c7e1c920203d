// Nodes that send each other heartbeats, and say of each other not "dead" or "alive" but how
// suspicious its silence is (arrivals.hpp). Above `threshold` it is a suspect, until it is heard
// again. Nothing is written down.
//
// Source: Hayashibara, Defago, Yared, Katayama, "The phi Accrual Failure Detector" (2004).
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "targets/accrual/arrivals.hpp"
#include "targets/accrual/bugs.hpp"
#include "targets/accrual/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/small_structs.hpp"

namespace faultrig::accrual {

using Heartbeat = NumberMessage<"heartbeat">;
using PeerMessage = std::variant<Heartbeat>;

class AccrualNode final : public ClusterNode<AccrualNode, PeerMessage, NoRecord, bool> {
 public:
  explicit AccrualNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(beats_) + " heartbeats"; }

 private:
  friend ClusterNode;
  struct Peer {
    Arrivals arrivals;
    std::int64_t last = 0;    // when it was heard; before that, when this node started
    std::int64_t heard = 0;   // so many times
    std::int64_t number = 0;  // of its last heartbeat
    bool was_suspected = false;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Heartbeat& heartbeat);
  std::int64_t milliseconds() const;
  double phi_of(const Peer& peer) const;

  Config config_;
  BugSet bugs_;
  std::int64_t life_ = 0, beats_ = 0;
  std::vector<Peer> peers_;
};

}  // namespace faultrig::accrual
