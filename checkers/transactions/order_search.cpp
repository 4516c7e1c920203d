#include "checkers/transactions/order_search.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/history/invariant.hpp"
#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/order_inference.hpp"
#include "checkers/transactions/serial_schedule.hpp"
#include "checkers/transactions/transaction_effects.hpp"

namespace faultrig {

// Orders the pairs of versions that inference left open, by conflict-driven clause learning
// (Marques-Silva and Sakallah 1999) with acyclicity as its theory.
//
// Idea: each open pair first gets the order that its events already have, which is nearly always
// right. That adds edges. If one would close a cycle, the choices on the cycle cannot all hold; the
// search learns that as a clause and backjumps. It is complete: if it ends within the budget
// without an order, none exists.
class OrderChoices {
 public:
  enum class Answer { found, impossible, out_of_budget };

  // All must outlive this. `events` are what is certain, `order` one that fits them, and `open` the
  // pairs of versions of one key that it leaves open.
  OrderChoices(const TransactionHistory& history, const VersionReaders& readers,
               const EventGraph& events, std::span<const std::uint32_t> order,
               std::span<const VersionPair> open);

  // `steps` is what may still be spent, and is reduced.
  Answer decide(std::uint64_t& steps);
  // After it was found: where an event stands.
  std::uint32_t place_of(std::uint32_t event) const { return order_.position_of(event); }

 private:
  // A pair in its order (even) or the other way round (odd).
  using Literal = std::uint32_t;
  using Clause = std::vector<Literal>;  // one of them is true; the first two are watched
  static constexpr std::uint32_t nothing = ~std::uint32_t{0};

  bool is_true(Literal literal) const { return values_[literal / 2] == 1 + literal % 2; }
  bool is_false(Literal literal) const { return is_true(literal ^ 1); }
  std::uint32_t level() const { return static_cast<std::uint32_t>(levels_.size()); }

  bool set(Literal literal, std::uint32_t reason, std::uint64_t& steps);
  bool add_edges(Literal literal, std::uint64_t& steps);
  bool follow_clauses(std::uint64_t& steps);
  bool follow_clause(std::uint32_t number, Literal literal, std::uint64_t& steps, bool& stays);
  bool learn(std::uint64_t& steps);
  void go_back_to(std::uint32_t level);
  std::uint32_t highest_level_of_conflict() const;
  Clause clause_of_conflict();
  std::uint32_t next_pair();
  void prefer(std::uint32_t pair);

  const TransactionHistory& history_;
  const VersionReaders& readers_;
  const EventGraph& events_;
  std::span<const VersionPair> open_;
  IncrementalTopologicalOrder order_;

  std::vector<std::uint8_t> values_;  // of a pair: 0 open, 1 in its order, 2 the other way round
  std::vector<std::uint32_t> level_of_, reason_of_;
  std::vector<Literal> trail_;
  std::vector<std::size_t> edges_before_;  // of a literal of the trail
  std::vector<std::size_t> levels_;        // where each begins in the trail
  std::size_t followed_ = 0;               // of the trail
  std::vector<Clause> clauses_;
  std::vector<std::vector<std::uint32_t>> watchers_;  // of a literal: clauses that watch it
  std::vector<Literal> conflict_;                     // true, and not possible together
  std::vector<bool> is_marked_;

  // Pairs of the last contradictions come first: a list, its last the newest.
  std::vector<std::uint32_t> older_, newer_, stamp_;
  std::uint32_t newest_ = nothing, candidate_ = nothing, stamps_ = 0;
};

OrderChoices::OrderChoices(const TransactionHistory& history, const VersionReaders& readers,
                           const EventGraph& events, std::span<const std::uint32_t> order,
                           std::span<const VersionPair> open)
    : history_(history),
      readers_(readers),
      events_(events),
      open_(open),
      order_(events, order),
      values_(open.size(), 0),
      level_of_(open.size(), 0),
      reason_of_(open.size(), nothing),
      watchers_(open.size() * 2),
      is_marked_(open.size(), false),
      older_(open.size(), nothing),
      newer_(open.size(), nothing),
      stamp_(open.size(), 0) {
  for (std::uint32_t pair = static_cast<std::uint32_t>(open.size()); pair-- > 0;) prefer(pair);
  candidate_ = newest_;
}

OrderChoices::Answer OrderChoices::decide(std::uint64_t& steps) {
  while (steps > 0) {
    if (!follow_clauses(steps)) {
      if (!learn(steps)) return Answer::impossible;
      continue;
    }
    const std::uint32_t pair = next_pair();
    if (pair == nothing) {
      invariant(trail_.size() == open_.size(),
                "an order that proves anything has decided on every pair of versions");
      return Answer::found;
    }
    const auto commit_at = [&](std::uint32_t version) {
      return order_.position_of(events_.commit_of(history_.versions[version].writer));
    };
    const bool stays = commit_at(open_[pair].earlier) < commit_at(open_[pair].later);
    levels_.push_back(trail_.size());
    if (!set(pair * 2 + (stays ? 0 : 1), nothing, steps) && !learn(steps)) {
      return Answer::impossible;
    }
  }
  return Answer::out_of_budget;
}

// False when that closes a cycle; then `conflict_` says why.
bool OrderChoices::set(Literal literal, std::uint32_t reason, std::uint64_t& steps) {
  const std::uint32_t pair = literal / 2;
  values_[pair] = static_cast<std::uint8_t>(1 + literal % 2);
  level_of_[pair] = level();
  reason_of_[pair] = reason;
  trail_.push_back(literal);
  edges_before_.push_back(order_.added());
  return add_edges(literal, steps);
}

// The later version comes after the earlier one, and after whoever read that.
bool OrderChoices::add_edges(Literal literal, std::uint64_t& steps) {
  VersionPair pair = open_[literal / 2];
  if (literal % 2 == 1) std::swap(pair.earlier, pair.later);
  const std::uint32_t first = history_.versions[pair.earlier].writer;
  const std::uint32_t second = history_.versions[pair.later].writer;
  const auto add = [&](std::uint32_t from, std::uint32_t to) {
    if (order_.add(from, to, literal, steps)) return true;
    conflict_.assign(order_.owners_on_cycle().begin(), order_.owners_on_cycle().end());
    if (std::find(conflict_.begin(), conflict_.end(), literal) == conflict_.end()) {
      conflict_.push_back(literal);
    }
    return false;
  };
  if (!add(events_.commit_of(first), events_.write_of(second))) return false;
  for (const std::uint32_t reader : readers_.of(pair.earlier)) {
    if (reader == second) continue;
    if (!add(events_.snapshot_of(reader), events_.commit_of(second))) return false;
  }
  return true;
}

bool OrderChoices::follow_clauses(std::uint64_t& steps) {
  while (followed_ < trail_.size()) {
    const Literal gone = trail_[followed_++] ^ 1;  // false from now on
    std::vector<std::uint32_t>& watching = watchers_[gone];
    std::size_t kept = 0;
    bool is_fine = true;
    for (std::size_t i = 0; i < watching.size(); ++i) {
      const std::uint32_t number = watching[i];
      bool stays = true;
      if (is_fine) is_fine = follow_clause(number, gone, steps, stays);
      if (stays) watching[kept++] = number;
    }
    watching.resize(kept);
    if (!is_fine) return false;
  }
  return true;
}

// Looks for another literal to watch; where there is none, the first has to be true.
bool OrderChoices::follow_clause(std::uint32_t number, Literal gone, std::uint64_t& steps,
                                 bool& stays) {
  if (steps > 0) --steps;
  Clause& clause = clauses_[number];
  if (clause[0] == gone) std::swap(clause[0], clause[1]);
  if (is_true(clause[0])) return true;
  for (std::size_t i = 2; i < clause.size(); ++i) {
    if (is_false(clause[i])) continue;
    std::swap(clause[1], clause[i]);
    watchers_[clause[1]].push_back(number);
    stays = false;
    return true;
  }
  if (!is_false(clause[0])) return set(clause[0], number, steps);
  conflict_.clear();
  for (const Literal literal : clause) conflict_.push_back(literal ^ 1);
  return false;
}

std::uint32_t OrderChoices::highest_level_of_conflict() const {
  std::uint32_t highest = 0;
  for (const Literal literal : conflict_) highest = std::max(highest, level_of_[literal / 2]);
  return highest;
}

// False when there is no order at all.
bool OrderChoices::learn(std::uint64_t& steps) {
  while (true) {
    const std::uint32_t highest = highest_level_of_conflict();
    if (highest == 0) return false;
    go_back_to(highest);
    Clause clause = clause_of_conflict();
    std::uint32_t before = 0;  // the level at which only its first literal is open
    for (std::size_t i = 1; i < clause.size(); ++i) {
      if (level_of_[clause[i] / 2] <= before) continue;
      before = level_of_[clause[i] / 2];
      std::swap(clause[1], clause[i]);
    }
    go_back_to(before);
    const Literal literal = clause[0];
    std::uint32_t reason = nothing;
    if (clause.size() > 1) {
      reason = static_cast<std::uint32_t>(clauses_.size());
      watchers_[clause[0]].push_back(reason);
      watchers_[clause[1]].push_back(reason);
    }
    // One alone holds at level 0, where no reason is asked for.
    if (clause.size() > 1) clauses_.push_back(std::move(clause));
    if (set(literal, reason, steps)) return true;
  }
}

// Resolves until one literal of the last level is left: the one that would have to be the other way
// round. It comes first.
OrderChoices::Clause OrderChoices::clause_of_conflict() {
  Clause clause(1);
  std::size_t left = 0;
  std::vector<std::uint32_t> marked;
  const auto mark = [&](Literal literal) {
    const std::uint32_t pair = literal / 2;
    if (is_marked_[pair] || level_of_[pair] == 0) return;
    is_marked_[pair] = true;
    marked.push_back(pair);
    if (level_of_[pair] == level()) {
      ++left;
    } else {
      clause.push_back(literal ^ 1);
    }
  };
  for (const Literal literal : conflict_) mark(literal);
  for (std::size_t at = trail_.size(); at-- > 0;) {
    const Literal literal = trail_[at];
    if (!is_marked_[literal / 2]) continue;
    if (--left == 0) {
      clause[0] = literal ^ 1;
      break;
    }
    for (const Literal other : clauses_[reason_of_[literal / 2]]) {
      if (other != literal) mark(other ^ 1);
    }
  }
  std::sort(marked.begin(), marked.end(),
            [&](std::uint32_t a, std::uint32_t b) { return stamp_[a] < stamp_[b]; });
  for (const std::uint32_t pair : marked) {
    is_marked_[pair] = false;
    prefer(pair);
  }
  return clause;
}

void OrderChoices::go_back_to(std::uint32_t level) {
  if (levels_.size() <= level) return;
  const std::size_t begin = levels_[level];
  order_.undo_to(edges_before_[begin]);
  while (trail_.size() > begin) {
    const std::uint32_t pair = trail_.back() / 2;
    values_[pair] = 0;
    if (candidate_ == nothing || stamp_[pair] > stamp_[candidate_]) candidate_ = pair;
    trail_.pop_back();
  }
  edges_before_.resize(begin);
  levels_.resize(level);
  followed_ = std::min(followed_, begin);
}

std::uint32_t OrderChoices::next_pair() {
  while (candidate_ != nothing && values_[candidate_] != 0) candidate_ = older_[candidate_];
  return candidate_;
}

// Makes it the newest of the list.
void OrderChoices::prefer(std::uint32_t pair) {
  if (newest_ == pair) return;
  if (newer_[pair] != nothing) {
    if (candidate_ == pair) candidate_ = newer_[pair];
    older_[newer_[pair]] = older_[pair];
    if (older_[pair] != nothing) newer_[older_[pair]] = newer_[pair];
  }
  older_[pair] = newest_;
  newer_[pair] = nothing;
  if (newest_ != nothing) newer_[newest_] = pair;
  newest_ = pair;
  stamp_[pair] = ++stamps_;
  if (values_[pair] == 0) candidate_ = pair;
}

IncrementalTopologicalOrder::IncrementalTopologicalOrder(const EventGraph& certain,
                                                         std::span<const std::uint32_t> order)
    : certain_(certain),
      place_(certain.size()),
      first_after_(certain.size(), nobody),
      first_before_(certain.size(), nobody),
      seen_(certain.size(), 0) {
  for (std::uint32_t place = 0; place < order.size(); ++place) place_[order[place]] = place;
}

bool IncrementalTopologicalOrder::add(std::uint32_t from, std::uint32_t to, std::uint32_t owner,
                                      std::uint64_t& steps) {
  if (place_[from] >= place_[to]) {
    ++search_;
    if (!search_forward(from, to, steps)) return false;
    ++search_;
    search_backward(from, place_[to], steps);
    reorder();
  }
  const auto edge = static_cast<std::uint32_t>(edges_.size());
  edges_.push_back({from, to, owner, first_after_[from], first_before_[to]});
  first_after_[from] = first_before_[to] = edge;
  return true;
}

void IncrementalTopologicalOrder::undo_to(std::size_t count) {
  for (; edges_.size() > count; edges_.pop_back()) {
    const Edge& last = edges_.back();
    first_after_[last.from] = last.next_after;
    first_before_[last.to] = last.next_before;
  }
}

// Everything that `to` leads to, as far as it stands before `from`.
bool IncrementalTopologicalOrder::search_forward(std::uint32_t from, std::uint32_t to,
                                                 std::uint64_t& steps) {
  ahead_.assign(1, {to, nobody, nobody});
  seen_[to] = search_;
  if (to == from) {
    owners_.clear();
    return false;
  }
  for (std::uint32_t visit = 0; visit < ahead_.size(); ++visit) {
    const std::uint32_t event = ahead_[visit].event;
    const auto meet = [&](std::uint32_t next, std::uint32_t owner) {
      if (steps > 0) --steps;
      if (next == from) {
        collect_owners(visit, owner);
        return false;
      }
      if (seen_[next] == search_ || place_[next] > place_[from]) return true;
      seen_[next] = search_;
      ahead_.push_back({next, visit, owner});
      return true;
    };
    for (const std::uint32_t next : certain_.successors(event)) {
      if (!meet(next, nobody)) return false;
    }
    for (std::uint32_t edge = first_after_[event]; edge != nobody; edge = edges_[edge].next_after) {
      if (!meet(edges_[edge].to, edges_[edge].owner)) return false;
    }
  }
  return true;
}

void IncrementalTopologicalOrder::collect_owners(std::uint32_t visit, std::uint32_t owner) {
  owners_.clear();
  if (owner != nobody) owners_.push_back(owner);
  for (; visit != nobody; visit = ahead_[visit].by) {
    if (ahead_[visit].owner != nobody) owners_.push_back(ahead_[visit].owner);
  }
  std::sort(owners_.begin(), owners_.end());
  owners_.erase(std::unique(owners_.begin(), owners_.end()), owners_.end());
}

void IncrementalTopologicalOrder::search_backward(std::uint32_t from, std::uint32_t lowest,
                                                  std::uint64_t& steps) {
  back_.assign(1, {from, nobody, nobody});
  seen_[from] = search_;
  for (std::size_t visit = 0; visit < back_.size(); ++visit) {
    const std::uint32_t event = back_[visit].event;
    const auto meet = [&](std::uint32_t next) {
      if (steps > 0) --steps;
      if (seen_[next] == search_ || place_[next] < lowest) return;
      seen_[next] = search_;
      back_.push_back({next, nobody, nobody});
    };
    for (const std::uint32_t next : certain_.predecessors(event)) meet(next);
    for (std::uint32_t edge = first_before_[event]; edge != nobody;
         edge = edges_[edge].next_before) {
      meet(edges_[edge].from);
    }
  }
}

// What was found behind comes before what was found ahead, in the places that both had.
void IncrementalTopologicalOrder::reorder() {
  const auto by_place = [&](const Visit& a, const Visit& b) {
    return place_[a.event] < place_[b.event];
  };
  std::sort(ahead_.begin(), ahead_.end(), by_place);
  std::sort(back_.begin(), back_.end(), by_place);
  places_.clear();
  for (const Visit& visit : back_) places_.push_back(place_[visit.event]);
  for (const Visit& visit : ahead_) places_.push_back(place_[visit.event]);
  std::sort(places_.begin(), places_.end());
  std::size_t next = 0;
  for (const Visit& visit : back_) place_[visit.event] = places_[next++];
  for (const Visit& visit : ahead_) place_[visit.event] = places_[next++];
}

OrderSearchResult find_order(const TransactionHistory& history,
                             const std::vector<VersionPair>& known, const ForbiddenCycles& limits,
                             std::size_t max_bytes, std::uint64_t& steps) {
  const VersionOrders orders(history, {});
  const TransactionEffects effects =
      limits.rule == CycleRule::changes
          ? reads_before_changes(history, orders)
          : transaction_effects(history, &orders, limits.rule != CycleRule::items);
  OrderSearchResult answer;
  if (effects.is_contradictory) {
    answer.kind = OrderSearchResult::Kind::impossible;
    return answer;
  }
  // A schedule knows nothing of versions that come first.
  const bool may_be_serial = limits.rule == CycleRule::any && limits.has_real_time &&
                             known.empty() && history.order.empty() &&
                             history.kind == TransactionHistory::Kind::registers;
  if (may_be_serial) {
    if (auto order = serial_schedule(history, effects, steps)) {
      answer.kind = OrderSearchResult::Kind::found;
      answer.order = std::move(*order);
      return answer;
    }
  }
  const VersionReaders readers(history, effects);
  InferredOrder inferred = infer_order(history, readers, known, {limits, false, max_bytes}, steps);
  answer.pairs = std::move(inferred.pairs);
  answer.open = inferred.open.size();
  if (inferred.kind == InferredOrder::Kind::cycle)
    answer.kind = OrderSearchResult::Kind::impossible;
  if (inferred.kind != InferredOrder::Kind::open) return answer;
  const EventGraph events(
      dependency_graph(history, {limits.has_sessions, limits.has_real_time, {}, answer.pairs}),
      limits);
  const std::vector<std::uint32_t> order = EventReach::sorted(events);
  if (order.size() < events.size()) {
    answer.kind = OrderSearchResult::Kind::impossible;
    return answer;
  }
  OrderChoices choices(history, readers, events, order, inferred.open);
  switch (choices.decide(steps)) {
    case OrderChoices::Answer::out_of_budget:
      return answer;
    case OrderChoices::Answer::impossible:
      answer.kind = OrderSearchResult::Kind::impossible;
      return answer;
    case OrderChoices::Answer::found:
      break;
  }
  answer.kind = OrderSearchResult::Kind::found;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (history.is_committed[i]) answer.order.push_back(i);
  }
  std::sort(answer.order.begin(), answer.order.end(), [&](std::uint32_t a, std::uint32_t b) {
    return choices.place_of(events.commit_of(a)) < choices.place_of(events.commit_of(b));
  });
  return answer;
}

}  // namespace faultrig
