// A load balancer that assigns keys to the nodes that it hears from. Balancers do not exchange
// assignments: those that know the same nodes compute the same result. Nothing is persisted.
//
// It uses consistent hashing with bounded loads. Each server has several points on a ring, and a
// key goes to the next server that is not full. A server's capacity is `load_percent` of the mean
// load, rounded up. The backup copy goes to the next different server. Cost: at worst keys times
// points.
//
// Source: Karger et al., "Consistent Hashing and Random Trees" (1997); Mirrokni, Thorup,
// Zadimoghaddam, "Consistent Hashing with Bounded Loads" (2018).
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "harness/node/hashing.hpp"
#include "targets/hash_ring/bugs.hpp"
#include "targets/hash_ring/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"

namespace faultrig::hash_ring {

using Server = std::int64_t;  // from 1
inline constexpr Server no_server = 0;

struct Placement {
  std::vector<Server> owners, spares;  // by key; no spare where there is one server
  std::int64_t passed_on = 0;          // keys whose first server was full
};

// `servers` rise, and there is one at least. Only a planted bug looks at `life`.
Placement place_keys(const Config& shape, const std::vector<Server>& servers, BugSet bugs,
                     std::uint64_t life);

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

namespace {

using Point = std::pair<std::uint64_t, Server>;

std::uint64_t position(std::uint64_t salt, std::int64_t owner, std::int64_t number) {
  return combine(combine(salt, static_cast<std::uint64_t>(owner)),
                 static_cast<std::uint64_t>(number));
}

std::vector<Point> ring_of(const Config& shape, const std::vector<Server>& servers, BugSet bugs,
                           std::uint64_t salt) {
  std::vector<Point> ring;
  Server rank = 0;
  for (const Server server : servers) {
    const Server name = bugs.has(Bug::hashring_points_by_rank) ? ++rank : server;
    for (std::int64_t point = 0; point < shape.points; ++point) {
      ring.emplace_back(position(salt, name, point), server);
    }
  }
  std::ranges::sort(ring);
  return ring;
}

void check_room(const Config& config) {
  if (config.load_percent > 100) return;
  throw UsageError(fmt::format("load_percent is {}", config.load_percent),
                   "it has to be above 100: below the mean the keys do not fit, and at the mean "
                   "one change may move them all (Mirrokni, Thorup and Zadimoghaddam, 2018)");
}

constexpr TimerId beat = 1;

}  // namespace

Placement place_keys(const Config& shape, const std::vector<Server>& servers, BugSet bugs,
                     std::uint64_t life) {
  const std::uint64_t salt = bugs.has(Bug::hashring_unstable_hash) ? life : 1;
  const std::vector<Point> ring = ring_of(shape, servers, bugs, salt);
  const std::int64_t shares = 100 * std::ssize(servers);
  const std::int64_t room = bugs.has(Bug::hashring_bounded_load_ignored)
                                ? shape.keys
                                : (shape.keys * shape.load_percent + shares - 1) / shares;
  const auto server_at = [&](std::size_t point) { return ring[point % ring.size()].second; };
  std::map<Server, std::int64_t> loads;
  Placement placement;
  for (std::int64_t key = 0; key < shape.keys; ++key) {
    const std::uint64_t hash = position(salt, no_server, key);
    auto point =
        static_cast<std::size_t>(std::ranges::lower_bound(ring, Point(hash, 0)) - ring.begin());
    const bool is_lost = point == ring.size() && bugs.has(Bug::hashring_no_wraparound);
    if (bugs.has(Bug::hashring_mod_n)) {
      const Server chosen = servers[hash % servers.size()];
      point =
          static_cast<std::size_t>(std::ranges::find(ring, chosen, &Point::second) - ring.begin());
    }
    if (loads[server_at(point)] >= room) ++placement.passed_on;
    while (loads[server_at(point)] >= room) ++point;
    const Server owner = server_at(point++);
    ++loads[owner];
    const bool looks_further = servers.size() > 1 && !bugs.has(Bug::hashring_same_host_replicas);
    while (looks_further && server_at(point) == owner) ++point;
    placement.owners.push_back(is_lost ? no_server : owner);
    placement.spares.push_back(servers.size() > 1 ? server_at(point) : no_server);
  }
  return placement;
}

void RingNode::on_start(const Start& start) {
  life_ = recover(start, [](const NoRecord&) {}).next();
  set_timer(beat, config_.beat_ms);
}

void RingNode::on_timer(TimerId) {
  set_timer(beat, config_.beat_ms);
  send_to_all(Heartbeat{});
}

void RingNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") != "owners") {
    return refuse(request, ErrorCode::not_supported, "only owners, which asks who has each key");
  }
  heard_[place()] = now();
  std::vector<Server> servers;
  for (const auto& [node, last] : heard_) {
    if (now() - last < std::chrono::milliseconds(config_.dead_ms)) servers.push_back(node + 1);
  }
  if (servers != servers_) {
    servers_ = std::move(servers);
    const Placement placement = place_keys(config_, servers_, bugs_, life_);
    answer_ = {{"type", "owners_ok"},
               {"load_percent", config_.load_percent},
               {"owners", field_value(placement.owners)},
               {"passed_on", placement.passed_on},
               {"servers", field_value(servers_)},
               {"spares", field_value(placement.spares)}};
  }
  answer(request, answer_);
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<RingNode>("hash_ring", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "dead_ms", &Config::dead_ms,
                        "a node that is there would count as dead"});
  target.check = [check_order = target.check](const NodeSettings& settings,
                                              const Surroundings& around) {
    check_order(settings, around);
    check_room(config_from(settings, config_options(), "hash_ring"));
  };
  // A node that is started by hand would look for room for ever.
  target.make_node = [make = target.make_node](const NodeSettings& settings) {
    check_room(config_from(settings, config_options(), "hash_ring"));
    return make(settings);
  };
  return target;
}

}  // namespace faultrig::hash_ring
