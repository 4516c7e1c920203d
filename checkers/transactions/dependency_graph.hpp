// The dependency graph of transactions (Adya, Liskov, O'Neil, ICDE 2000). Its edges are:
//
//   write_write    `to` wrote the next version of what `from` had written
//   write_read     `to` read what `from` had written
//   read_write     `to` wrote the next version of what `from` had read
//   changed        the same, and `from` wrote the key itself after that read
//   predicate_...  the same, where a predicate read the version as one that does not match
//   session        one client did one after the other
//   real_time      `from` was acknowledged before `to` began
//
// Ordering every member of one set before every member of another would take an edge for each pair.
// Such edges go through a relay instead: an auxiliary node that is not a transaction. Real time
// needs one relay for each invocation that follows a completion, so the graph is linear in the
// history at any concurrency. If the version order is unknown, the graph has only the edges that
// hold in every possible order.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

enum class Dependency : std::uint8_t {
  write_write,
  write_read,
  read_write,
  changed,
  predicate_read,
  predicate_write,
  session,
  real_time,
  relay
};

// Returns whether the edge is a read dependency (wr): `to` read a write of `from`.
constexpr bool is_read_dependency(Dependency kind) {
  return kind == Dependency::write_read || kind == Dependency::predicate_read;
}
// Returns whether the edge is an anti-dependency (rw): `from` read a key and missed a write of
// `to`.
constexpr bool is_anti_dependency(Dependency kind) {
  return kind == Dependency::read_write || kind == Dependency::changed ||
         kind == Dependency::predicate_write;
}

class DependencyGraph {
 public:
  struct Edge {
    std::uint32_t to : 28;
    std::uint32_t kind : 4;
    Dependency dependency() const { return static_cast<Dependency>(kind); }
  };
  static constexpr std::uint32_t max_nodes = std::uint32_t{1} << 28;

  struct FullEdge {
    std::uint32_t from;
    Edge edge;
  };
  // The first `transactions` nodes are transactions, and the rest are relays.
  DependencyGraph(std::uint32_t transactions, std::uint32_t nodes, std::span<const FullEdge> edges);

  std::uint32_t nodes() const { return static_cast<std::uint32_t>(begin_.size()) - 1; }
  std::uint32_t transactions() const { return transactions_; }
  bool is_transaction(std::uint32_t node) const { return node < transactions_; }
  std::size_t edges() const { return edges_.size(); }
  std::span<const Edge> edges_of(std::uint32_t node) const {
    return {edges_.data() + begin_[node], begin_[node + 1] - begin_[node]};
  }

 private:
  std::uint32_t transactions_;
  std::vector<std::uint32_t> begin_;
  std::vector<Edge> edges_;
};

struct GraphOptions {
  bool has_sessions = true;
  bool has_real_time = true;
  // A rank for each version, which orders the versions that no read does, the lowest first. If it
  // is empty, they stay unordered.
  std::span<const std::uint32_t> ranks = {};
  // Additional known constraints on the version order; sorted.
  std::span<const VersionPair> pairs = {};
  // If false, the anti-dependencies of registers are omitted, for levels that allow them.
  bool has_anti_dependencies = true;
  // If true, a read of a list gets an edge from every version that it shows and to every later one,
  // and not only from the last and to the next.
  bool has_transitive_read_edges = false;
};

// Builds the graph of a history. Throws std::length_error if it needs more than `max_nodes`.
DependencyGraph dependency_graph(const TransactionHistory& history, const GraphOptions& options);

// The strongly connected components with more than one node. Every cycle lies within one.
struct Components {
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  std::vector<std::uint32_t> of;     // for each node, its component; `none` if it is alone
  std::vector<std::uint32_t> sizes;  // for each component, its number of nodes

  bool empty() const { return sizes.empty(); }
};

// Finds the components by Tarjan's algorithm (1972), without recursion. Cost: linear.
Components strong_components(const DependencyGraph& graph);

// The part of a dependency graph that lies on cycles. It is small, and usually empty.
struct CyclicSubgraph {
  DependencyGraph graph;
  std::vector<std::uint32_t> transaction_of;  // for each transaction node, its original number
};
CyclicSubgraph cyclic_subgraph_of(const DependencyGraph& whole);

}  // namespace faultrig
