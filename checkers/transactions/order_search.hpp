// Searches for a commit order that satisfies an isolation level, where reads leave the version
// order open (registers, and appends that were never read). It first infers the forced pairs
// (order_inference.hpp), and then searches over the rest.
//
// The problem is NP-complete (Papadimitriou 1979; Biswas and Enea, OOPSLA 2019), but the histories
// of real databases leave little to search.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/budget.hpp"
#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {

struct OrderSearchResult {
  enum class Kind { found, impossible, out_of_budget };
  Kind kind = Kind::out_of_budget;
  std::vector<std::uint32_t> order;  // the transactions in commit order, if one was found
  std::vector<VersionPair> pairs;    // the version order that this level forces
  std::size_t open = 0;              // the number of pairs that it leaves open
};

// Searches for a commit order that respects the pairs in `known`. Requires a rule for which
// `EventGraph::decides` is true. The work is deducted from the budget `steps`.
OrderSearchResult find_order(const TransactionHistory& history,
                             const std::vector<VersionPair>& known, const ForbiddenCycles& limits,
                             std::size_t max_bytes, std::uint64_t& steps);

// A topological order of events that is maintained as edges are added and removed (Pearce and
// Kelly, JEA 2007).
//
// An edge that fits the order costs nothing, and any other moves only the events between its ends.
// Each edge has an owner, a tag by which the caller learns which of its choices caused a cycle.
class IncrementalTopologicalOrder {
 public:
  static constexpr std::uint32_t nobody = ~std::uint32_t{0};  // the owner of the fixed edges

  // `certain` holds the fixed edges and must outlive this object. `order` is a topological order of
  // it.
  IncrementalTopologicalOrder(const EventGraph& certain, std::span<const std::uint32_t> order);

  // Adds an edge. Returns false and changes nothing if it would close a cycle. The work is deducted
  // from `steps`.
  bool add(std::uint32_t from, std::uint32_t to, std::uint32_t owner, std::uint64_t& steps);
  // Returns the distinct owners of the other edges on the cycle, after `add` has returned false.
  std::span<const std::uint32_t> owners_on_cycle() const { return owners_; }

  // Returns the number of added edges that are still present, for a later `undo_to`.
  std::size_t added() const { return edges_.size(); }
  // Removes the most recent edges until `count` added ones remain.
  void undo_to(std::size_t count);

  std::uint32_t position_of(std::uint32_t event) const { return place_[event]; }

 private:
  struct Edge {
    std::uint32_t from, to, owner;
    std::uint32_t next_after, next_before;  // the next outgoing and incoming edges, or `nobody`
  };
  struct Visit {
    std::uint32_t event;
    std::uint32_t by;     // visit from which it was reached
    std::uint32_t owner;  // of the edge
  };

  // Collects in `ahead_` what `to` reaches up to the position of `from`. Returns false if it
  // reaches `from`, so that the new edge would close a cycle.
  bool search_forward(std::uint32_t from, std::uint32_t to, std::uint64_t& steps);
  // Collects in `back_` the events at position `lowest` or later that reach `from`.
  void search_backward(std::uint32_t from, std::uint32_t lowest, std::uint64_t& steps);
  // Moves the events of `back_` before those of `ahead_`, reusing their positions.
  void reorder();
  // Sets `owners_` to the distinct tags of the added edges on a cycle: `owner`, and those on the
  // forward search's path to `visit`.
  void collect_owners(std::uint32_t visit, std::uint32_t owner);

  const EventGraph& certain_;
  std::vector<std::uint32_t> place_;
  std::vector<Edge> edges_;
  std::vector<std::uint32_t> first_after_, first_before_;  // each event's first edge out and in
  std::vector<std::uint32_t> seen_;                        // by event: the last search that met it
  std::uint32_t search_ = 0;
  std::vector<Visit> ahead_, back_;
  std::vector<std::uint32_t> places_, owners_;
};

}  // namespace faultrig
