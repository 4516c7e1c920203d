// The graph of the events of transactions, and constant-time reachability in it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "checkers/transactions/dependency_graph.hpp"
#include "checkers/transactions/isolation.hpp"

namespace faultrig {

// The ordering constraints between the events of transactions. A transaction is one event, or at
// snapshot levels two: its snapshot (even) and its commit (odd). An isolation level holds if the
// events can be put in a total order (Cerone, Gotsman, PODC 2016). Cost: linear in the
// dependencies.
class EventGraph {
 public:
  EventGraph(const DependencyGraph& graph, const ForbiddenCycles& limits)
      : splits_(splits(limits.rule)), is_prefix_(limits.rule == CycleRule::after_read) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> edges;
    edges.reserve(graph.edges() + (splits_ ? graph.transactions() : 0));
    for (std::uint32_t node = 0; node < graph.nodes(); ++node) {
      if (splits_ && graph.is_transaction(node)) edges.emplace_back(node * 2, node * 2 + 1);
      for (const DependencyGraph::Edge edge : graph.edges_of(node)) {
        const Dependency kind = edge.dependency();
        if (kind == Dependency::session && !limits.has_sessions) continue;
        if (kind == Dependency::real_time && !limits.has_real_time) continue;
        if (limits.rule == CycleRule::items && kind == Dependency::predicate_write) continue;
        if (limits.rule == CycleRule::changes && is_anti_dependency(kind) &&
            kind != Dependency::changed) {
          continue;
        }
        const bool is_written_over = is_anti_dependency(kind) || kind == Dependency::write_write;
        if (limits.rule == CycleRule::causes && is_written_over) continue;
        if (splits_ && kind == Dependency::relay) edges.emplace_back(node * 2, edge.to * 2);
        edges.emplace_back(is_anti_dependency(kind) ? snapshot_of(node) : commit_of(node),
                           reaches_commit(kind) ? commit_of(edge.to) : snapshot_of(edge.to));
      }
    }
    const std::uint32_t count = graph.nodes() * (splits_ ? 2 : 1);
    fill(count, edges, false, after_begin_, after_);
    fill(count, edges, true, before_begin_, before_);
  }

  // Returns whether a level with this rule can be decided by ordering these events.
  static bool decides(CycleRule rule) {
    return rule == CycleRule::any || rule == CycleRule::items || rule == CycleRule::changes ||
           splits(rule);
  }

  // Returns the event at which the transaction reads. Except at snapshot levels, it is the commit.
  std::uint32_t snapshot_of(std::uint32_t node) const { return splits_ ? node * 2 : node; }
  // Returns the event at which the transaction commits.
  std::uint32_t commit_of(std::uint32_t node) const { return splits_ ? node * 2 + 1 : node; }
  // Returns the event of this transaction before which an earlier writer of the same key must
  // commit.
  std::uint32_t write_of(std::uint32_t node) const {
    return is_prefix_ ? commit_of(node) : snapshot_of(node);
  }

  std::uint32_t size() const { return static_cast<std::uint32_t>(after_begin_.size()) - 1; }
  // Returns the direct successors of an event.
  std::span<const std::uint32_t> successors(std::uint32_t event) const {
    return {after_.data() + after_begin_[event], after_begin_[event + 1] - after_begin_[event]};
  }
  std::span<const std::uint32_t> predecessors(std::uint32_t event) const {
    return {before_.data() + before_begin_[event], before_begin_[event + 1] - before_begin_[event]};
  }

 private:
  // Returns whether a transaction's snapshot and commit are separate events under this rule.
  static bool splits(CycleRule rule) {
    return rule == CycleRule::nonadjacent_rw || rule == CycleRule::after_read;
  }
  // Returns whether such an edge leads to its target's commit and not to its snapshot. A relay has
  // both events, and forwards to either.
  bool reaches_commit(Dependency kind) const {
    return is_anti_dependency(kind) || kind == Dependency::relay ||
           (is_prefix_ && kind == Dependency::write_write);
  }

  // Builds the adjacency arrays of the edges, reversed if `is_back`.
  static void fill(std::uint32_t count,
                   const std::vector<std::pair<std::uint32_t, std::uint32_t>>& edges, bool is_back,
                   std::vector<std::uint32_t>& begin, std::vector<std::uint32_t>& ends) {
    begin.assign(std::size_t{count} + 1, 0);
    ends.resize(edges.size());
    for (const auto& [from, to] : edges) ++begin[is_back ? to : from];
    std::uint32_t sum = 0;
    for (std::uint32_t& place : begin) place = sum += place;
    for (const auto& [from, to] : edges) ends[--begin[is_back ? to : from]] = is_back ? from : to;
  }

  const bool splits_;
  const bool is_prefix_;
  std::vector<std::uint32_t> after_begin_, after_, before_begin_, before_;
};

// Constant-time reachability between any two events (Fidge, Mattern 1988).
//
// Idea: the events of one client form a chain, or lane, and every event has a vector clock over the
// lanes, which are few. Without session order, there is one bit for each pair of events. Cost: the
// dependencies times the clients, in time and in memory.
class EventReach {
 public:
  struct Source {
    std::uint32_t event;
    std::uint32_t lane;  // from 0; the events of one lane are totally ordered
    friend auto operator<=>(const Source&, const Source&) = default;
  };
  // `sources` are the only events that may be passed as `from`. Their lanes are ignored unless
  // `has_lanes`.
  EventReach(const EventGraph& events, std::span<const Source> sources, bool has_lanes,
             std::size_t max_bytes);

  // Returns the events in topological order, without those on or reachable from a cycle.
  static std::vector<std::uint32_t> sorted(const EventGraph& events);

  // Returns false if the graph has a cycle or exceeds the memory limit. Reachability must not be
  // queried then.
  bool is_ready() const { return is_ready_; }
  bool has_cycle() const { return has_cycle_; }
  // Returns the events in topological order.
  std::span<const std::uint32_t> order() const { return order_; }

  // Returns whether `to` is reachable from `from`, or equal to it.
  bool reaches(std::uint32_t from, std::uint32_t to) const {
    const std::uint32_t lane = lane_of_[from];
    if (has_bits_) return (bits_[to * stride_ + lane / 64] >> (lane % 64) & 1) != 0;
    return past_[to * stride_ + lane] >= place_[from];
  }

 private:
  static constexpr std::uint32_t no_lane = ~std::uint32_t{0};

  void compute_vector_clocks(const EventGraph& events);
  // Computes for each event the bit set of the sources that reach it.
  void set_bits(const EventGraph& events);

  bool is_ready_ = false;
  bool has_cycle_ = false;
  bool has_bits_ = false;
  std::vector<std::uint32_t> order_;
  std::vector<std::uint32_t> lane_of_;  // for each event; with bits, its number among the sources
  std::vector<std::uint32_t> place_;    // each event's position in its lane, from 1
  std::size_t stride_ = 0;
  std::vector<std::uint32_t> past_;  // the vector clocks: for each event, one count for each lane
  std::vector<std::uint64_t> bits_;
};

}  // namespace faultrig
