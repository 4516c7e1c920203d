#include "nemesis/partition.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <stdexcept>

namespace faultrig {
namespace {

// Names as the reader knows them, whatever order chance put them in.
std::string words(Names names, const Names& order) {
  std::sort(names.begin(), names.end(), [&](const std::string& a, const std::string& b) {
    return std::find(order.begin(), order.end(), a) < std::find(order.begin(), order.end(), b);
  });
  return fmt::format("{}", fmt::join(names, " "));
}

Names shuffled(Names names, Random& random) {
  random.shuffle(names);
  return names;
}

Names first(const Names& names, std::size_t count) {
  return {names.begin(),
          names.begin() + static_cast<std::ptrdiff_t>(std::min(count, names.size()))};
}

Partition two_sides(const PartitionScene& scene, const Names& side) {
  const Names rest = without(scene.nodes, side);
  return {between(side, rest), side,
          fmt::format("{} | {}", words(side, scene.nodes), words(rest, scene.nodes))};
}

// A non-empty proper subset of random size, where there is one.
Names some_of(const Names& names, Random& random) {
  if (names.size() < 2) return names;
  // Drawn first, because compilers evaluate arguments in different orders.
  const std::size_t count = 1 + random.below(names.size() - 1);
  return first(shuffled(names, random), count);
}

Partition leader_alone(const PartitionScene& scene, Random& random) {
  const Leadership& leadership = scene.leadership;
  const bool known = leadership.leader.has_value();
  const Names& others = leadership.stand_ins.empty() ? scene.nodes : leadership.stand_ins;
  const std::string alone = known ? *leadership.leader : random.pick(others);
  Partition partition = two_sides(scene, {alone});
  partition.detail += known
                          ? "; the leader is isolated from its peers, but every client can reach it"
                          : "; " + leadership.note();
  return partition;
}

Partition one_direction(const PartitionScene& scene, const Names& given, Random& random) {
  const Names side = given.empty() ? some_of(scene.nodes, random) : given;
  const Names rest = without(scene.nodes, side);
  const bool outward = random.below(2) == 0;
  const Names& from = outward ? side : rest;
  const Names& to = outward ? rest : side;
  return {one_way(from, to), side,
          fmt::format("{} -> {} is cut; the reverse direction works", words(from, scene.nodes),
                      words(to, scene.nodes))};
}

Partition bridged(const PartitionScene& scene, const Names& given, Random& random) {
  Names order = shuffled(scene.nodes, random);
  if (!given.empty()) {
    const auto chosen = std::find(order.begin(), order.end(), given.front());
    std::rotate(order.begin(), chosen, chosen + 1);
  }
  const Names others(order.begin() + 1, order.end());
  const Names left = first(others, others.size() / 2);
  const Names right = without(others, left);
  return {bridge(order.front(), left, right),
          {order.front()},
          fmt::format("{} | {}, joined only by {}", words(left, scene.nodes),
                      words(right, scene.nodes), order.front())};
}

Partition ring(const PartitionScene& scene, const Names&, Random& random) {
  const Names order = shuffled(scene.nodes, random);
  return {majorities_ring(order), scene.nodes,
          fmt::format("ring {}: every node sees a different majority", fmt::join(order, " "))};
}

Partition clients_cut(const PartitionScene& scene, const Names& given, Random& random) {
  const Names side = given.empty() ? some_of(scene.nodes, random) : given;
  Names clients = some_of(scene.clients, random);
  // Where each node has a client machine, that one asks no other node: one that is cut off from its
  // own has to be among them, or nothing is missed.
  if (scene.clients.size() == scene.nodes.size()) {
    const auto asks = [&](const std::string& client) {
      return scene.nodes[static_cast<std::size_t>(
          std::find(scene.clients.begin(), scene.clients.end(), client) - scene.clients.begin())];
    };
    const bool is_missed = std::any_of(clients.begin(), clients.end(), [&](const auto& client) {
      return std::find(side.begin(), side.end(), asks(client)) != side.end();
    });
    if (!is_missed) {
      const auto cut_off = std::find(scene.nodes.begin(), scene.nodes.end(), side.front());
      clients.push_back(scene.clients[static_cast<std::size_t>(cut_off - scene.nodes.begin())]);
    }
  }
  return {between(clients, side), side,
          fmt::format("clients {} cannot reach {}", words(clients, scene.clients),
                      words(side, scene.nodes))};
}

// Shapes that cut the nodes in two, where the plan names no side.
Partition first_half(const PartitionScene& scene, Random&) {
  return two_sides(scene, first(scene.nodes, scene.nodes.size() / 2));
}

Partition random_half(const PartitionScene& scene, Random& random) {
  return two_sides(scene, first(shuffled(scene.nodes, random), scene.nodes.size() / 2));
}

Partition one_node(const PartitionScene& scene, Random& random) {
  return two_sides(scene, {random.pick(scene.nodes)});
}

Partition minority(const PartitionScene& scene, Random& random) {
  const std::size_t count = scene.nodes.size();
  const std::size_t size = std::max<std::size_t>(1, count - majority_of(count));
  return two_sides(scene, first(shuffled(scene.nodes, random), size));
}

struct Shape {
  std::string_view kind;
  // One of the two; `with_side` makes something of nodes that the plan names.
  Partition (*two_sided)(const PartitionScene& scene, Random& random);
  Partition (*with_side)(const PartitionScene& scene, const Names& side, Random& random);
};

constexpr Shape shapes[] = {
    {"partition-halves", first_half, nullptr},   {"partition-random-halves", random_half, nullptr},
    {"partition-one", one_node, nullptr},        {"partition-majority-minority", minority, nullptr},
    {"partition-leader", leader_alone, nullptr}, {"partition-majorities-ring", nullptr, ring},
    {"partition-bridge", nullptr, bridged},      {"partition-one-way", nullptr, one_direction},
    {"partition-clients", nullptr, clients_cut},
};

}  // namespace

Names without(const Names& all, const Names& some) {
  Names rest;
  for (const std::string& name : all) {
    if (std::find(some.begin(), some.end(), name) == some.end()) rest.push_back(name);
  }
  return rest;
}

Grudge one_way(const Names& from, const Names& to) {
  Grudge cut;
  for (const std::string& a : from) {
    for (const std::string& b : to) {
      if (a != b) cut.insert({a, b});
    }
  }
  return cut;
}

Grudge between(const Names& a, const Names& b) {
  Grudge cut = one_way(a, b);
  cut.merge(one_way(b, a));
  return cut;
}

std::size_t majority_of(std::size_t count) { return count / 2 + 1; }

Grudge majorities_ring(const Names& ring) {
  const std::size_t count = ring.size();
  if (count < 3) return {};
  // Who is heard: `before` neighbours one way round and `after` the other. Equal numbers make the
  // links symmetric; with 3 nodes that would be everyone, so each hears one side only.
  const std::size_t after = majority_of(count) / 2;
  const std::size_t before = 2 * after + 1 < count ? after : 0;
  Grudge cut;
  for (std::size_t i = 0; i < count; ++i) {
    for (std::size_t j = 0; j < count; ++j) {
      const std::size_t distance = (j + count - i) % count;
      const bool heard = distance <= after || count - distance <= before;
      if (!heard) cut.insert({ring[j], ring[i]});
    }
  }
  return cut;
}

Grudge bridge(const std::string& bridge, const Names& left, const Names& right) {
  return between(without(left, {bridge}), without(right, {bridge}));
}

Partition draw_partition(std::string_view kind, const PartitionScene& scene, const Names& side,
                         Random& random) {
  const auto* shape = std::ranges::find(shapes, kind, &Shape::kind);
  if (shape == std::end(shapes)) {
    throw std::logic_error(fmt::format("the fault {} has no shape", kind));
  }
  Partition partition = shape->with_side != nullptr ? shape->with_side(scene, side, random)
                        : side.empty()              ? shape->two_sided(scene, random)
                                                    : two_sides(scene, side);
  if (partition.cut.empty()) partition.detail += "; too few nodes to partition";
  return partition;
}

}  // namespace faultrig
