// The phi accrual failure detector. Nodes exchange heartbeats, and compute a suspicion level for
// each peer instead of a binary verdict (arrivals.hpp). A peer above `threshold` is suspected until
// its next heartbeat arrives. Nothing is persisted.
//
// Source: Hayashibara, Defago, Yared, Katayama, "The phi Accrual Failure Detector" (2004).
#include <string>
#include <variant>
#include <vector>

#include "targets/accrual/arrivals.hpp"
#include "targets/accrual/bugs.hpp"
#include "targets/accrual/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"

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
    ArrivalWindow arrivals;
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

namespace {

constexpr TimerId beat = 1;

}  // namespace

std::int64_t AccrualNode::milliseconds() const {
  const NodeTime time = bugs_.has(Bug::phi_wall_clock) ? wall() : now();
  return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

void AccrualNode::on_start(const Start& start) {
  Random rng = recover(start, [](const NoRecord&) {});
  life_ = rng.between(1, std::int64_t{1} << 52);
  peers_.assign(static_cast<std::size_t>(cluster_size()),
                {ArrivalWindow(config_.beat_ms), milliseconds()});
  set_timer(beat, rng.between(1, config_.beat_ms));
}

void AccrualNode::on_timer(TimerId) {
  set_timer(beat, config_.beat_ms);
  send_to_all(Heartbeat{life_ + ++beats_});
}

void AccrualNode::handle(Place from, const Heartbeat& heartbeat) {
  Peer& peer = peers_[static_cast<std::size_t>(from)];
  // The network has repeated it.
  if (heartbeat.number == std::exchange(peer.number, heartbeat.number)) return;
  const std::int64_t gap = milliseconds() - std::exchange(peer.last, milliseconds());
  const bool is_usual = gap <= config_.outage_ms || bugs_.has(Bug::phi_window_eats_outage);
  if (peer.heard++ > 0 && is_usual) {
    peer.arrivals.add_sample(gap, static_cast<std::size_t>(config_.window));
  }
}

double AccrualNode::phi_of(const Peer& peer) const {
  if (peer.heard == 0 && bugs_.has(Bug::phi_never_expires)) return 0;
  const std::int64_t minimum = bugs_.has(Bug::phi_no_min_stddev) ? 1 : config_.least_deviation_ms;
  return peer.arrivals.phi(milliseconds() - peer.last, static_cast<double>(minimum));
}

void AccrualNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") != "suspects") {
    return refuse(request, ErrorCode::not_supported, "only suspects, which asks who is silent");
  }
  Value::List nodes;
  for (Place node = 0; node < cluster_size(); ++node) {
    Peer& peer = peers_[static_cast<std::size_t>(node)];
    const double phi = node == place() ? 0 : phi_of(peer);
    peer.was_suspected = phi >= static_cast<double>(config_.threshold) ||
                         (peer.was_suspected && bugs_.has(Bug::phi_never_forgives));
    nodes.push_back(Value::map({{"heard", peer.heard},
                                {"phi", static_cast<std::int64_t>(phi)},
                                {"suspect", peer.was_suspected}}));
  }
  answer(request, {{"type", "suspects_ok"}, {"life", life_}, {"nodes", Value(std::move(nodes))}});
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<AccrualNode>("accrual", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "outage_ms", &Config::outage_ms,
                        "every gap would be an outage, and phi needs gaps to learn from "
                        "(Hayashibara et al., 2004)"});
  return target;
}

}  // namespace faultrig::accrual
