// Looks for an order in which transactions could have been executed at a level of isolation,
// where reads leave the order of versions open (registers, appends nobody read): first what is
// certain (order_inference.hpp), then a search over the rest (order_search.cpp).
//
// Deciding this is NP-complete (Papadimitriou 1979; Biswas and Enea, OOPSLA 2019); histories of
// databases leave little to search.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/budget.hpp"
#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {

struct OrderAnswer {
  enum class Kind { found, impossible, out_of_budget };
  Kind kind = Kind::out_of_budget;
  std::vector<std::uint32_t> order;  // of commits, when one was found
  std::vector<VersionPair> pairs;    // certain at this level
  std::size_t open = 0;              // pairs that are not
};

// Requires a level that EventGraph::decides(). `known`: pairs that are taken for granted. `steps`
// is what may still be spent, and is reduced.
OrderAnswer find_order(const TransactionHistory& history, const std::vector<VersionPair>& known,
                       const CycleLimits& limits, std::size_t max_bytes, std::uint64_t& steps);

// An order of events that is kept up while edges come and go (Pearce and Kelly, JEA 2007).
//
// An edge that fits the order costs nothing; another one moves only the events between its ends. An
// edge that closes a cycle is not added, and says which owners of edges the cycle needs.

class GrowingOrder {
 public:
  static constexpr std::uint32_t nobody = ~std::uint32_t{0};  // owns what is certain

  // `certain` must outlive this; `order`: its events, each after those that lead to it.
  GrowingOrder(const EventGraph& certain, std::span<const std::uint32_t> order);

  // False, and nothing happens, when `to` leads to `from`. `steps` is reduced by what was looked
  // at.
  bool add(std::uint32_t from, std::uint32_t to, std::uint32_t owner, std::uint64_t& steps);
  // After an edge was refused: who owns the others on the cycle, each once.
  std::span<const std::uint32_t> owners_on_cycle() const { return owners_; }

  std::size_t added() const { return edges_.size(); }
  // Takes back the last edges until there are so many.
  void take_back_to(std::size_t count);

  std::uint32_t place_of(std::uint32_t event) const { return place_[event]; }

 private:
  struct Edge {
    std::uint32_t from, to, owner;
    std::uint32_t next_after, next_before;  // others of the same event; `nobody` ends
  };
  struct Visit {
    std::uint32_t event;
    std::uint32_t by;     // visit from which it was reached
    std::uint32_t owner;  // of the edge
  };

  bool look_ahead(std::uint32_t from, std::uint32_t to, std::uint64_t& steps);
  void look_back(std::uint32_t from, std::uint32_t lowest, std::uint64_t& steps);
  void move();
  void explain(std::uint32_t visit, std::uint32_t owner);

  const EventGraph& certain_;
  std::vector<std::uint32_t> place_;
  std::vector<Edge> edges_;
  std::vector<std::uint32_t> first_after_, first_before_;  // edge of an event
  std::vector<std::uint32_t> seen_;                        // by event: the last search that met it
  std::uint32_t search_ = 0;
  std::vector<Visit> ahead_, back_;
  std::vector<std::uint32_t> places_, owners_;
};

}  // namespace faultrig
