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

// A path in a dependency graph: each node, with the kind of edge that leaves it.
using DependencyPath = std::vector<std::pair<std::uint32_t, Dependency>>;
// Returns the number of edges on a path, not counting relay edges.
std::size_t length_of(const DependencyPath& way);

// Finds shortest paths in a dependency graph, where relay edges have length 0. Cost: one
// breadth-first search for each; the tables are reused.
class DependencyPathSearch {
 public:
  explicit DependencyPathSearch(const DependencyGraph& graph)
      : graph_(graph), visits_(graph.nodes()), is_closed_(graph.nodes(), false) {}

  // Excludes a node from all later searches.
  void exclude(std::uint32_t node) { is_closed_[node] = true; }

  // Returns a shortest path from `from` to `to`, or a cycle if they are equal; empty if none is
  // shorter than `limit`. If `within` is not null, the path stays in the component of `from`. The
  // work is deducted from `steps`, but the search finishes even if they run out.
  DependencyPath shortest_path(std::uint32_t from, std::uint32_t to, std::size_t limit,
                               const Components* within, std::uint64_t& steps);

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

  // Returns the path that the last search took from `from` to `last`, ending with the edge `by`
  // that leaves `last`.
  DependencyPath trace_path(std::uint32_t from, std::uint32_t last, Dependency by) const;

  const DependencyGraph& graph_;
  std::vector<Visit> visits_;
  std::vector<bool> is_closed_;
  std::deque<Queued> queue_;
  std::uint32_t search_ = 0;
};

// A cycle of dependencies between transactions.
struct Cycle {
  struct Step {
    std::uint32_t transaction;  // its number in the whole history
    Dependency next;            // its edge to the next step, or from the last to the first
    friend bool operator==(const Step&, const Step&) = default;
  };
  std::vector<Step> steps;
};

// Converts a closed path to a Cycle, dropping relays. The path is in a graph that has
// `copies_of_a_node` copies of each node of `tangle`.
Cycle cycle_of(const CyclicSubgraph& tangle, const DependencyPath& way,
               std::uint32_t copies_of_a_node);

// Returns the name of the anomaly: "G0", "G1c", "G-single", "G-nonadjacent" or "G2-item" ("G2" if a
// predicate is involved), with "-process" or "-realtime" if the cycle has such edges.
std::string cycle_name(const Cycle& cycle);

// Returns whether there is a cycle that `limits` forbids. It finds the components of a graph with
// two copies of each node, one of which may take an anti-dependency next. This does not work for
// the rules `single_rw`, `causal` and `updates`. Cost: linear.
bool has_cycle(const CyclicSubgraph& tangle, const ForbiddenCycles& limits);

struct CycleSearchResult {
  bool is_decided = true;  // false if the budget ran out before a cycle was found or excluded
  std::optional<Cycle> cycle;
};

// Finds the shortest cycle that `limits` forbids, by a breadth-first search from every node. Cycles
// with a single anti-dependency or read-only transaction are searched for edge by edge. The work is
// deducted from the budget `steps`; if that runs out, it returns the shortest so far. `only_reads`
// marks the read-only transactions of the whole history.
CycleSearchResult find_cycle(const CyclicSubgraph& tangle, const ForbiddenCycles& limits,
                             const std::vector<bool>& only_reads, std::uint64_t& steps);

// Returns the shortest cycle of each kind that it finds within the budget, in the order G0, G1c,
// G-single, G-nonadjacent, G2. It prefers cycles without session and real-time edges, and then
// those without real-time edges.
//
// Idea: each kind is a small automaton over edges. Its cycles are the paths from the first state to
// the last in the product of the graph and the automaton. Cost: a breadth-first search from every
// transaction of `tangle`, deducted from the budget `steps`.
std::vector<Cycle> cycles_of_each_kind(const CyclicSubgraph& tangle, std::uint64_t& steps);

// Returns whether `limits` forbids this cycle. `only_reads` marks the read-only transactions.
bool forbids(const ForbiddenCycles& limits, const Cycle& cycle,
             const std::vector<bool>& only_reads);

}  // namespace faultrig
