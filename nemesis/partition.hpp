// The shapes of network partitions, as pure functions from node names, roles and a random stream to
// the directed links to cut. Jepsen calls such a set a grudge. The shapes are those of
// jepsen/nemesis.clj, plus one-way and client-side cuts.
//
// Cost: O(n^2) links for n nodes.
#pragma once

#include <compare>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/faults/fault_catalog.hpp"
#include "harness/random.hpp"

namespace faultrig {

// The directed links that a partition cuts.
using Grudge = std::set<Link>;
using Names = std::vector<std::string>;

// Returns every link from an endpoint in `from` to a different one in `to`.
Grudge one_way(const Names& from, const Names& to);
// Returns all links between the two groups, in both directions.
Grudge between(const Names& a, const Names& b);
// `all` without `some`, in the order of `all`.
Names without(const Names& all, const Names& some);

// The smallest number of nodes that is more than half of `count`.
std::size_t majority_of(std::size_t count);

// Returns a cut in which every node hears from a different majority, itself included. `ring` is the
// order of the nodes. The cut is symmetric with 4 nodes or more. With 3, each node hears one
// neighbor, and with fewer nothing is cut.
Grudge majorities_ring(const Names& ring);
// Returns a cut that separates `left` from `right`, while the node `bridge` still reaches both.
Grudge bridge(const std::string& bridge, const Names& left, const Names& right);

// What is known about the leader when a fault is injected.
struct Leadership {
  std::optional<std::string> leader;  // empty unless it is known and running
  Names stand_ins;                    // the nodes to pick from if there is no leader; empty: all
  std::string why_unknown = "the leader is not known";

  // Returns the note for a fault that hit a random node instead of the leader.
  std::string note() const { return why_unknown + ", so a random node was chosen"; }
};

// The inputs for choosing a partition.
struct PartitionScene {
  Names nodes;
  Names clients;  // the client hosts
  Leadership leadership;
};

struct Partition {
  Grudge cut;
  Names targets;       // the nodes on the side that was chosen
  std::string detail;  // "n2 | n1 n3 n4 n5"
};

// Chooses a random partition of a kind in the catalog, such as "partition-halves". `side` has the
// nodes on one side if the plan names them, and is otherwise empty. An impossible partition, such
// as halves of one node, gives an empty cut whose `detail` says so.
Partition draw_partition(std::string_view kind, const PartitionScene& scene, const Names& side,
                         Random& random);

}  // namespace faultrig
