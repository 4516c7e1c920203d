#include "checkers/transactions/cycles.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

namespace faultrig {
namespace {

using transaction_numbers::none;

bool misses_writes(CycleRule rule) {
  return rule != CycleRule::writes && rule != CycleRule::dependencies && rule != CycleRule::own &&
         rule != CycleRule::causes;
}

bool is_allowed(Dependency kind, const ForbiddenCycles& limits) {
  switch (kind) {
    case Dependency::write_write:
      return limits.rule != CycleRule::causes;
    case Dependency::relay:
      return true;
    case Dependency::write_read:
    case Dependency::predicate_read:
      return limits.rule != CycleRule::writes;
    case Dependency::read_write:
      return misses_writes(limits.rule) && limits.rule != CycleRule::changes;
    case Dependency::changed:
      return misses_writes(limits.rule);
    case Dependency::predicate_write:
      return misses_writes(limits.rule) && limits.rule != CycleRule::items &&
             limits.rule != CycleRule::changes;
    case Dependency::session:
      return limits.has_sessions;
    case Dependency::real_time:
      return limits.has_real_time;
  }
  return false;
}

// Every node is there twice: 0, where the next edge may miss a write, and 1, where it may not.
constexpr std::uint32_t copies = 2;

// The copy in which an edge ends; nothing where the rule forbids the edge.
std::optional<std::uint32_t> copy_after(CycleRule rule, std::uint32_t copy, Dependency kind) {
  if (kind == Dependency::relay) return copy;
  const bool misses = is_anti_dependency(kind);
  if (rule == CycleRule::nonadjacent_rw) {
    if (misses && copy == 1) return std::nullopt;
    return misses ? 1 : 0;
  }
  if (rule == CycleRule::after_read) {
    if (misses && copy == 1) return std::nullopt;
    return kind == Dependency::write_write || misses ? 1 : 0;
  }
  return 0;
}

DependencyGraph with_copies(const CyclicSubgraph& tangle, const ForbiddenCycles& limits,
                            const std::vector<bool>* left_out) {
  const DependencyGraph& graph = tangle.graph;
  const auto is_out = [&](std::uint32_t node) {
    return left_out != nullptr && graph.is_transaction(node) &&
           (*left_out)[tangle.transaction_of[node]];
  };
  const bool needs_copies =
      limits.rule == CycleRule::nonadjacent_rw || limits.rule == CycleRule::after_read;
  std::vector<DependencyGraph::FullEdge> edges;
  for (std::uint32_t node = 0; node < graph.nodes(); ++node) {
    if (is_out(node)) continue;
    for (const DependencyGraph::Edge edge : graph.edges_of(node)) {
      if (!is_allowed(edge.dependency(), limits) || is_out(edge.to)) continue;
      for (std::uint32_t copy = 0; copy < (needs_copies ? copies : 1); ++copy) {
        const auto after = copy_after(limits.rule, copy, edge.dependency());
        if (after) edges.push_back({node * copies + copy, {edge.to * copies + *after, edge.kind}});
      }
    }
  }
  return {graph.transactions() * copies, graph.nodes() * copies, edges};
}

std::optional<Cycle> shortest_around(const CyclicSubgraph& tangle, const DependencyGraph& graph,
                                     std::uint64_t& steps) {
  const Components components = strong_components(graph);
  if (components.empty()) return std::nullopt;
  std::vector<std::uint32_t> starts;
  for (std::uint32_t node = 0; node < graph.transactions(); ++node) {
    if (components.of[node] != none) starts.push_back(node);
  }
  const auto size_of = [&](std::uint32_t node) { return components.sizes[components.of[node]]; };
  std::stable_sort(starts.begin(), starts.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return size_of(a) < size_of(b); });
  DependencyPathSearch search(graph);
  DependencyPath best;
  std::size_t limit = std::size_t{graph.nodes()} + 1;
  for (const std::uint32_t start : starts) {
    if (!best.empty() && (steps == 0 || limit <= 2)) break;
    auto way = search.shortest_path(start, start, limit, &components, steps);
    if (!way.empty()) {
      limit = length_of(way);
      best = std::move(way);
    }
    search.exclude(start);
  }
  return cycle_of(tangle, best, copies);
}

// Cycles with one edge that misses a write: back from its end without another. What causes what is
// seen, not written over.
CycleSearchResult with_one_missed(const CyclicSubgraph& tangle, const ForbiddenCycles& limits,
                                  std::uint64_t& steps) {
  const ForbiddenCycles others{CycleRule::dependencies, limits.has_sessions, limits.has_real_time};
  DependencyGraph known = with_copies(tangle, others, nullptr);
  if (auto cycle = shortest_around(tangle, known, steps)) return {true, std::move(cycle)};
  if (!has_cycle(tangle, {CycleRule::nonadjacent_rw, limits.has_sessions, limits.has_real_time}))
    return {};
  if (limits.rule == CycleRule::causal) {
    known = with_copies(tangle, {CycleRule::causes, limits.has_sessions, false}, nullptr);
  }
  DependencyPathSearch search(known);
  DependencyPath best;
  std::size_t limit = std::size_t{known.nodes()} + 1;
  for (std::uint32_t node = 0; node < tangle.graph.transactions(); ++node) {
    for (const DependencyGraph::Edge edge : tangle.graph.edges_of(node)) {
      if (!is_anti_dependency(edge.dependency())) continue;
      if (steps == 0)
        return best.empty() ? CycleSearchResult{false, {}}
                            : CycleSearchResult{true, cycle_of(tangle, best, copies)};
      auto way = search.shortest_path(edge.to * copies, node * copies, limit, nullptr, steps);
      if (way.empty()) continue;
      limit = length_of(way);
      way.insert(way.begin(), {node * copies, edge.dependency()});
      best = std::move(way);
    }
  }
  if (best.empty()) return {};
  return {true, cycle_of(tangle, best, copies)};
}

// Cycles with at most one transaction that only reads.
CycleSearchResult of_updates(const CyclicSubgraph& tangle, const ForbiddenCycles& limits,
                             const std::vector<bool>& only_reads, std::uint64_t& steps) {
  const DependencyGraph updates = with_copies(tangle, limits, &only_reads);
  if (auto cycle = shortest_around(tangle, updates, steps)) return {true, std::move(cycle)};
  std::vector<bool> left_out = only_reads;
  for (std::uint32_t node = 0; node < tangle.graph.transactions(); ++node) {
    const std::uint32_t reader = tangle.transaction_of[node];
    if (!only_reads[reader]) continue;
    if (steps < tangle.graph.edges()) return {false, {}};
    steps -= tangle.graph.edges();
    left_out[reader] = false;
    const DependencyGraph with_reader = with_copies(tangle, limits, &left_out);
    if (auto cycle = shortest_around(tangle, with_reader, steps)) return {true, std::move(cycle)};
    left_out[reader] = true;
  }
  return {};
}

// What an edge is to a kind of cycle: the orders of sessions and of time count as writes.
enum class Letter : std::uint8_t { write, read, miss };

Letter letter_of(Dependency kind) {
  if (is_anti_dependency(kind)) return Letter::miss;
  return is_read_dependency(kind) ? Letter::read : Letter::write;
}

constexpr std::int8_t forbidden = -1;

struct KindOfCycle {
  std::uint32_t states;
  std::uint32_t last;  // in which it ends; it begins in 0
  CycleRule within;    // which has no cycles where there is none of this kind
  // By state and letter: the next state.
  std::array<std::array<std::int8_t, 3>, 5> next;
};

constexpr std::int8_t no = forbidden;
constexpr std::array<KindOfCycle, 5> kinds_of_cycles = {{
    // G0: writes alone.
    {1, 0, CycleRule::writes, {{{0, no, no}}}},
    // G1c: and at least one read.
    {2, 1, CycleRule::dependencies, {{{0, 1, no}, {1, 1, no}}}},
    // G-single: one missed write, the first step.
    {2, 1, CycleRule::nonadjacent_rw, {{{no, no, 1}, {1, 1, no}}}},
    // G-nonadjacent: it begins with a missed write, and others come apart from it and each other.
    {5,
     4,
     CycleRule::nonadjacent_rw,
     {{{no, no, 1}, {2, 2, no}, {2, 2, 3}, {4, 4, no}, {4, 4, 3}}}},
    // G2: it begins and ends with a missed write.
    {3, 1, CycleRule::any, {{{no, no, 1}, {2, 2, 1}, {2, 2, 1}}}},
}};

struct OrdersThatCount {
  bool has_sessions;
  bool has_real_time;
};
constexpr std::array<OrdersThatCount, 3> orders_that_count = {
    {{false, false}, {true, false}, {true, true}}};

class KindSearch {
 public:
  KindSearch(const CyclicSubgraph& tangle, const KindOfCycle& kind, const OrdersThatCount& orders)
      : tangle_(tangle), kind_(kind), graph_(product(orders)) {}

  std::optional<Cycle> shortest(std::uint64_t& steps) {
    const Components components = strong_components(plain_);
    if (components.empty()) return std::nullopt;
    DependencyPathSearch search(graph_);
    std::optional<Cycle> best;
    std::size_t limit = std::size_t{graph_.nodes()} + 1;
    for (std::uint32_t node = 0; node < tangle_.graph.transactions(); ++node) {
      if (steps == 0 || limit <= 2) break;
      if (components.of[node] == Components::none || !begins(node)) continue;
      const DependencyPath way = search.shortest_path(
          node * kind_.states, node * kind_.states + kind_.last, limit, nullptr, steps);
      if (way.empty()) continue;
      Cycle cycle = cycle_of(tangle_, way, kind_.states);
      if (!is_simple(cycle)) continue;
      limit = length_of(way);
      best = std::move(cycle);
    }
    return best;
  }

 private:
  // Copies of every node, and the same edges without copies, which tell where cycles are at all.
  DependencyGraph product(const OrdersThatCount& orders) {
    std::vector<DependencyGraph::FullEdge> all, plain;
    std::array<bool, 3> has_letter = {false, false, false};
    for (const auto& row : kind_.next) {
      for (std::size_t letter = 0; letter < 3; ++letter) {
        has_letter[letter] = has_letter[letter] || row[letter] > 0 ||
                             (row[letter] == 0 && &row == &kind_.next.front());
      }
    }
    for (std::uint32_t node = 0; node < tangle_.graph.nodes(); ++node) {
      for (const DependencyGraph::Edge edge : tangle_.graph.edges_of(node)) {
        const Dependency by = edge.dependency();
        if (by == Dependency::session && !orders.has_sessions) continue;
        if (by == Dependency::real_time && !orders.has_real_time) continue;
        const bool is_relay = by == Dependency::relay;
        const auto letter = static_cast<std::size_t>(letter_of(by));
        if (!is_relay && !has_letter[letter]) continue;
        plain.push_back({node, edge});
        for (std::uint32_t state = 0; state < kind_.states; ++state) {
          const int next = is_relay ? static_cast<int>(state) : kind_.next[state][letter];
          if (next == forbidden) continue;
          all.push_back({node * kind_.states + state,
                         {edge.to * kind_.states + static_cast<std::uint32_t>(next), edge.kind}});
        }
      }
    }
    plain_ = DependencyGraph(tangle_.graph.transactions(), tangle_.graph.nodes(), plain);
    return {tangle_.graph.transactions() * kind_.states, tangle_.graph.nodes() * kind_.states, all};
  }

  bool begins(std::uint32_t node) const { return !graph_.edges_of(node * kind_.states).empty(); }

  static bool is_simple(const Cycle& cycle) {
    std::set<std::uint32_t> members;
    return std::all_of(cycle.steps.begin(), cycle.steps.end(), [&](const Cycle::Step& step) {
      return members.insert(step.transaction).second;
    });
  }

  const CyclicSubgraph& tangle_;
  const KindOfCycle& kind_;
  DependencyGraph plain_{0, 0, {}};
  const DependencyGraph graph_;
};

}  // namespace

Cycle cycle_of(const CyclicSubgraph& tangle, const DependencyPath& way,
               std::uint32_t copies_of_a_node) {
  Cycle cycle;
  for (const auto& [node, by] : way) {
    const std::uint32_t original = node / copies_of_a_node;
    if (!tangle.graph.is_transaction(original)) continue;
    cycle.steps.push_back({tangle.transaction_of[original], by});
  }
  // It begins with the first transaction, so that one cycle is not taken for several.
  const auto first = std::min_element(
      cycle.steps.begin(), cycle.steps.end(),
      [](const Cycle::Step& a, const Cycle::Step& b) { return a.transaction < b.transaction; });
  std::rotate(cycle.steps.begin(), first, cycle.steps.end());
  return cycle;
}

std::string cycle_name(const Cycle& cycle) {
  const std::size_t count = cycle.steps.size();
  std::size_t missed = 0;
  bool is_apart = true, has_reads = false, has_session = false, has_time = false;
  bool has_predicate = false;
  for (std::size_t i = 0; i < count; ++i) {
    const Dependency kind = cycle.steps[i].next;
    if (is_anti_dependency(kind)) ++missed;
    if (is_anti_dependency(kind) && is_anti_dependency(cycle.steps[(i + 1) % count].next))
      is_apart = false;
    has_predicate = has_predicate || kind == Dependency::predicate_write;
    has_reads = has_reads || is_read_dependency(kind);
    has_session = has_session || kind == Dependency::session;
    has_time = has_time || kind == Dependency::real_time;
  }
  std::string name = missed == 0     ? (has_reads ? "G1c" : "G0")
                     : missed == 1   ? "G-single"
                     : is_apart      ? "G-nonadjacent"
                     : has_predicate ? "G2"
                                     : "G2-item";
  return name + (has_time ? "-realtime" : has_session ? "-process" : "");
}

bool has_cycle(const CyclicSubgraph& tangle, const ForbiddenCycles& limits) {
  return !strong_components(with_copies(tangle, limits, nullptr)).empty();
}

CycleSearchResult find_cycle(const CyclicSubgraph& tangle, const ForbiddenCycles& limits,
                             const std::vector<bool>& only_reads, std::uint64_t& steps) {
  if (tangle.graph.nodes() == 0) return {};
  if (limits.rule == CycleRule::single_rw || limits.rule == CycleRule::causal) {
    return with_one_missed(tangle, limits, steps);
  }
  if (limits.rule == CycleRule::updates) return of_updates(tangle, limits, only_reads, steps);
  return {true, shortest_around(tangle, with_copies(tangle, limits, nullptr), steps)};
}

std::size_t length_of(const DependencyPath& way) {
  return static_cast<std::size_t>(std::count_if(
      way.begin(), way.end(), [](const auto& step) { return step.second != Dependency::relay; }));
}

DependencyPath DependencyPathSearch::shortest_path(std::uint32_t from, std::uint32_t to,
                                                   std::size_t limit, const Components* within,
                                                   std::uint64_t& steps) {
  ++search_;
  queue_.clear();
  queue_.push_back({from, 0});
  visits_[from] = {search_, none, Dependency::relay, 0};
  std::uint32_t last = none;
  Dependency by = Dependency::relay;
  while (!queue_.empty()) {
    const auto [node, distance] = queue_.front();
    queue_.pop_front();
    if (distance >= limit) break;
    if (distance != visits_[node].distance) continue;  // a shorter way was found since
    for (const DependencyGraph::Edge edge : graph_.edges_of(node)) {
      if (steps > 0) --steps;
      if (is_closed_[edge.to] || (within != nullptr && within->of[edge.to] != within->of[from])) {
        continue;
      }
      const std::uint32_t length = distance + (edge.dependency() == Dependency::relay ? 0 : 1);
      if (length >= limit) continue;
      if (edge.to == to) {
        limit = length;
        last = node;
        by = edge.dependency();
        continue;
      }
      Visit& visit = visits_[edge.to];
      if (visit.search == search_ && visit.distance <= length) continue;
      visit = {search_, node, edge.dependency(), length};
      if (length == distance) {
        queue_.push_front({edge.to, length});
      } else {
        queue_.push_back({edge.to, length});
      }
    }
  }
  return last == none ? DependencyPath() : trace_path(from, last, by);
}

DependencyPath DependencyPathSearch::trace_path(std::uint32_t from, std::uint32_t last,
                                                Dependency by) const {
  DependencyPath way = {{last, by}};
  while (last != from) {
    by = visits_[last].by;
    last = visits_[last].before;
    way.emplace_back(last, by);
  }
  std::reverse(way.begin(), way.end());
  return way;
}

std::vector<Cycle> cycles_of_each_kind(const CyclicSubgraph& tangle, std::uint64_t& steps) {
  std::vector<Cycle> cycles;
  if (tangle.graph.nodes() == 0) return cycles;
  for (const KindOfCycle& kind : kinds_of_cycles) {
    std::uint64_t share = steps / 20;
    steps -= share;
    for (const OrdersThatCount& orders : orders_that_count) {
      if (!has_cycle(tangle, {kind.within, orders.has_sessions, orders.has_real_time})) continue;
      auto cycle = KindSearch(tangle, kind, orders).shortest(share);
      if (!cycle) continue;
      cycles.push_back(std::move(*cycle));
      break;
    }
    steps += share;
  }
  return cycles;
}

bool forbids(const ForbiddenCycles& limits, const Cycle& cycle,
             const std::vector<bool>& only_reads) {
  std::size_t missed = 0, changed = 0, written = 0, in_session = 0, readers = 0;
  bool is_apart = true, follows_reads = true, has_predicate = false, has_reads = false;
  const std::size_t count = cycle.steps.size();
  for (std::size_t i = 0; i < count; ++i) {
    const Dependency kind = cycle.steps[i].next;
    const Dependency before = cycle.steps[(i + count - 1) % count].next;
    if (kind == Dependency::session && !limits.has_sessions) return false;
    if (kind == Dependency::real_time && !limits.has_real_time) return false;
    if (is_anti_dependency(kind)) ++missed;
    if (kind == Dependency::changed) ++changed;
    if (kind == Dependency::write_write) ++written;
    if (kind == Dependency::session) ++in_session;
    if (is_anti_dependency(kind) && is_anti_dependency(before)) is_apart = false;
    if (is_anti_dependency(kind) && before == Dependency::write_write) follows_reads = false;
    if (only_reads[cycle.steps[i].transaction]) ++readers;
    has_predicate = has_predicate || kind == Dependency::predicate_write;
    has_reads = has_reads || is_read_dependency(kind);
  }
  switch (limits.rule) {
    case CycleRule::writes:
      return missed == 0 && !has_reads;
    case CycleRule::dependencies:
      return missed == 0;
    case CycleRule::changes:
      return missed == changed;
    case CycleRule::own:
      return missed == 0 || (missed == 1 && in_session + 1 == count);
    case CycleRule::causes:
      return missed == 0 && written == 0;
    case CycleRule::causal:
      return missed == 0 || (missed == 1 && written == 0);
    case CycleRule::single_rw:
      return missed <= 1;
    case CycleRule::after_read:
      return is_apart && follows_reads;
    case CycleRule::nonadjacent_rw:
      return is_apart;
    case CycleRule::updates:
      return readers <= 1;
    case CycleRule::items:
      return !has_predicate;
    case CycleRule::any:
      return true;
  }
  return false;
}

}  // namespace faultrig
