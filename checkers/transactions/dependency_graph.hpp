// Which transaction must come before which, and why (Adya, Liskov, O'Neil, ICDE 2000).
//
//   write_write    `to` wrote the next version of what `from` had written
//   write_read     `to` read what `from` had written
//   read_write     `to` wrote the next version of what `from` had read
//   changed        the same, and `from` wrote the key itself after that read
//   predicate_...  the same, where a predicate read the version as one that does not match
//   session        one client did one after the other
//   real_time      `from` was acknowledged before `to` began
//
// "Each of these before each of those" would take an edge for every pair; it is told by nodes that
// stand for no transaction and pass on what leads to them (relay). So real time takes a node for
// each moment at which something began after something had ended, and the graph is linear in the
// history, whatever the concurrency. Where the order of versions is not known, there are only the
// edges that hold for all of them.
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

// `to` read something of `from`.
constexpr bool is_seen(Dependency kind) {
  return kind == Dependency::write_read || kind == Dependency::predicate_read;
}
// `from` read a key without what `to` wrote to it.
constexpr bool is_missed(Dependency kind) {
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
  // Nodes below `transactions` are such, the others relays.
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
  // An order of versions that no read tells, by number of the version: of two with none, the one
  // with the smaller rank comes first. Empty: none is taken for granted.
  std::span<const std::uint32_t> ranks = {};
  // Versions of which that is known besides; sorted.
  std::span<const VersionPair> pairs = {};
  // Registers: without what a read missed, for levels that do not forbid that.
  bool has_missed = true;
  // Lists: a read has an edge from every version that it shows and to every later one, not only by
  // way of the last and the next.
  bool has_all_missed = false;
};

// Throws std::length_error for a history beyond max_nodes.
DependencyGraph dependency_graph(const TransactionHistory& history, const GraphOptions& options);

// Strongly connected components (Tarjan 1972, without recursion): only there are cycles. Cost:
// linear.

struct Components {
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  std::vector<std::uint32_t> of;     // a node: its component, `none` where it is one by itself
  std::vector<std::uint32_t> sizes;  // of a component

  bool empty() const { return sizes.empty(); }
};

Components strong_components(const DependencyGraph& graph);

// What of a graph lies on cycles. Few nodes, as a rule none.
struct Tangle {
  DependencyGraph graph;
  std::vector<std::uint32_t> transaction_of;  // of a node that is one: its number in the whole
};
Tangle tangle_of(const DependencyGraph& whole);

}  // namespace faultrig
