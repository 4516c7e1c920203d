#include "targets/hash_ring/placement.hpp"

#include <algorithm>
#include <map>

#include "harness/node/hashing.hpp"

namespace faultrig::hash_ring {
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

}  // namespace faultrig::hash_ring
