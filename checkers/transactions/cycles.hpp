// Finds the dependency cycles that an isolation level forbids, and the shortest cycle of each kind.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/transactions/dependency_graph.hpp"
#include "checkers/transactions/isolation.hpp"

namespace faultrig {

// Shortest paths in a graph of transactions whose relays cost nothing, for whoever looks for
// cycles. Cost: that of a search in breadth; the tables are kept between searches.

// The nodes of a way, with the edges by which they are left.
using Way = std::vector<std::pair<std::uint32_t, Dependency>>;
// Without relays.
std::size_t length_of(const Way& way);

class WaySearch {
 public:
  explicit WaySearch(const DependencyGraph& graph)
      : graph_(graph), visits_(graph.nodes()), is_closed_(graph.nodes(), false) {}

  void close(std::uint32_t node) { is_closed_[node] = true; }

  // From `from` to `to`; empty when there is no way of fewer than `limit` transactions. From a node
  // to itself: around. `within`: where both ends are, if the way may not leave that. `steps` is
  // reduced; a search that was begun is ended.
  Way way(std::uint32_t from, std::uint32_t to, std::size_t limit, const Components* within,
          std::uint64_t& steps);

 private:
  struct Visit {
    std::uint32_t search = 0;
    std::uint32_t before = Components::none;
    Dependency by = Dependency::relay;
    std::uint32_t distance = 0;
  };
  struct Queued {
    std::uint32_t node;
    std::uint32_t distance;
  };

  Way way_to(std::uint32_t from, std::uint32_t last, Dependency by) const;

  const DependencyGraph& graph_;
  std::vector<Visit> visits_;
  std::vector<bool> is_closed_;
  std::deque<Queued> queue_;
  std::uint32_t search_ = 0;
};

// Cycles of transactions that a level of isolation forbids, and the shortest of them.
//
// Whether there is one is decided for most rules by components of a graph with two copies of every
// node, "may miss something next" and "may not": linear. That a cycle misses but one write, or has
// but one transaction that only reads, is looked for edge by edge, within the budget.
// The shortest comes from a search in breadth from every node; when the budget ends, the shortest
// found until then does.

struct Cycle {
  struct Step {
    std::uint32_t transaction;  // in the whole graph
    Dependency next;            // how it comes before the next one, the last before the first
    friend bool operator==(const Step&, const Step&) = default;
  };
  std::vector<Step> steps;
};

// A way around without its relays, in a graph that has several copies of each node.
Cycle cycle_of(const Tangle& tangle, const Way& way, std::uint32_t copies_of_a_node);

// "G0", "G1c", "G-single", "G-nonadjacent", "G2-item" ("G2" where a predicate matters), with
// "-process" where the order of a session is needed and "-realtime" where time is.
std::string cycle_name(const Cycle& cycle);

// Whether there is any. For rules that one of these graphs decides: not one_missed, causal,
// updates.
bool has_cycle(const Tangle& tangle, const CycleLimits& limits);

struct CycleAnswer {
  bool is_decided = true;  // false: the budget ended before a cycle was found or excluded
  std::optional<Cycle> cycle;
};

// `only_reads`, by number in the whole graph. `steps` is what may still be spent, and is reduced.
CycleAnswer find_cycle(const Tangle& tangle, const CycleLimits& limits,
                       const std::vector<bool>& only_reads, std::uint64_t& steps);

// The shortest cycle of each kind that a history has: G0, G1c, G-single, G-nonadjacent and G2,
// each without the order of sessions or of time where there is one such, else with sessions, else
// with time.
//
// Idea: a kind is a small automaton that reads the edges of a way around; its cycles are ways from
// the first to the last state in a graph with a copy of every node for each state. Cost: a search
// in breadth from every transaction of the tangle, within the budget.

// In the order above. `steps` is what may still be spent, and is reduced.
std::vector<Cycle> cycles_of_each_kind(const Tangle& tangle, std::uint64_t& steps);

// Whether a level forbids this cycle. `only_reads`: by number of the transaction.
bool forbids(const CycleLimits& limits, const Cycle& cycle, const std::vector<bool>& only_reads);

}  // namespace faultrig
