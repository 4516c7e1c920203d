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

// What happens one after the other when transactions are executed, and what must come before
// what. A transaction is one event, or two where it reads a snapshot of an earlier moment: its
// snapshot (even) and its commit (odd). A level of isolation is kept where these can be put in an
// order (Cerone, Gotsman, PODC 2016). Cost: linear in the dependencies.

class EventGraph {
 public:
  EventGraph(const DependencyGraph& graph, const CycleLimits& limits)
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
        if (limits.rule == CycleRule::changes && is_missed(kind) && kind != Dependency::changed) {
          continue;
        }
        const bool is_written_over = is_missed(kind) || kind == Dependency::write_write;
        if (limits.rule == CycleRule::causes && is_written_over) continue;
        if (splits_ && kind == Dependency::relay) edges.emplace_back(node * 2, edge.to * 2);
        edges.emplace_back(is_missed(kind) ? snapshot_of(node) : commit_of(node),
                           reaches_commit(kind) ? commit_of(edge.to) : snapshot_of(edge.to));
      }
    }
    const std::uint32_t count = graph.nodes() * (splits_ ? 2 : 1);
    fill(count, edges, false, after_begin_, after_);
    fill(count, edges, true, before_begin_, before_);
  }

  // Levels that are kept when their events can be put in an order.
  static bool decides(CycleRule rule) {
    return rule == CycleRule::any || rule == CycleRule::items || rule == CycleRule::changes ||
           splits(rule);
  }

  std::uint32_t snapshot_of(std::uint32_t node) const { return splits_ ? node * 2 : node; }
  std::uint32_t commit_of(std::uint32_t node) const { return splits_ ? node * 2 + 1 : node; }
  // Where an earlier write of the same key has to be over.
  std::uint32_t write_of(std::uint32_t node) const {
    return is_prefix_ ? commit_of(node) : snapshot_of(node);
  }

  std::uint32_t size() const { return static_cast<std::uint32_t>(after_begin_.size()) - 1; }
  std::span<const std::uint32_t> after(std::uint32_t event) const {
    return {after_.data() + after_begin_[event], after_begin_[event + 1] - after_begin_[event]};
  }
  std::span<const std::uint32_t> before(std::uint32_t event) const {
    return {before_.data() + before_begin_[event], before_begin_[event + 1] - before_begin_[event]};
  }

 private:
  static bool splits(CycleRule rule) {
    return rule == CycleRule::apart || rule == CycleRule::after_read;
  }
  // Relays have both halves: one passes on to snapshots, one to commits.
  bool reaches_commit(Dependency kind) const {
    return is_missed(kind) || kind == Dependency::relay ||
           (is_prefix_ && kind == Dependency::write_write);
  }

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
// Idea: the events of one client come one after the other, and every event knows how far into each
// client's its past goes. Clients are few; where they have no order, there is a bit for every pair.
// Cost: the dependencies times the clients; the same in memory.

class EventReach {
 public:
  struct Source {
    std::uint32_t event;
    std::uint32_t lane;  // from 0; events of one lane lead to each other, in some order
    friend auto operator<=>(const Source&, const Source&) = default;
  };
  // `sources`: events that will be asked about; only these may be `from`. Without `has_lanes`
  // theirs do not count.
  EventReach(const EventGraph& events, std::span<const Source> sources, bool has_lanes,
             std::size_t max_bytes);

  // Events, each after those that lead to it; those on cycles, and what they lead to, are left
  // out.
  static std::vector<std::uint32_t> sorted(const EventGraph& events);

  // False: there is a cycle, or too much to keep; then nothing else may be asked.
  bool is_ready() const { return is_ready_; }
  bool has_cycle() const { return has_cycle_; }
  // As sorted() has them.
  std::span<const std::uint32_t> order() const { return order_; }

  // An event leads to itself.
  bool leads(std::uint32_t from, std::uint32_t to) const {
    const std::uint32_t lane = lane_of_[from];
    if (has_bits_) return (bits_[to * stride_ + lane / 64] >> (lane % 64) & 1) != 0;
    return past_[to * stride_ + lane] >= place_[from];
  }

 private:
  static constexpr std::uint32_t no_lane = ~std::uint32_t{0};

  void count_past(const EventGraph& events);
  void set_bits(const EventGraph& events);

  bool is_ready_ = false;
  bool has_cycle_ = false;
  bool has_bits_ = false;
  std::vector<std::uint32_t> order_;
  std::vector<std::uint32_t> lane_of_;  // of an event; with bits, its number among the sources
  std::vector<std::uint32_t> place_;    // in its lane, from 1
  std::size_t stride_ = 0;
  std::vector<std::uint32_t> past_;  // of an event, for each lane: how many of it come before
  std::vector<std::uint64_t> bits_;
};

}  // namespace faultrig
