#include "checkers/transactions/known_writers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "checkers/transactions/cycles.hpp"
#include "checkers/transactions/dirty_writes.hpp"
#include "checkers/transactions/first_sight.hpp"
#include "checkers/transactions/order_inference.hpp"
#include "checkers/transactions/order_search.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {
namespace {

std::size_t number_of(IsolationLevel level) { return static_cast<std::size_t>(level); }

// Levels that an order of events decides, strong before weak.
constexpr std::array<IsolationLevel, 9> levels_of_orders = {
    IsolationLevel::strict_serializable,
    IsolationLevel::strong_session_serializable,
    IsolationLevel::serializable,
    IsolationLevel::repeatable_read,
    IsolationLevel::strong_snapshot_isolation,
    IsolationLevel::strong_session_snapshot_isolation,
    IsolationLevel::snapshot_isolation,
    IsolationLevel::prefix,
    IsolationLevel::cursor_stability};

class IsolationChecker {
 public:
  IsolationChecker(const TransactionHistory& history, const CheckBudget& budget,
                   const Assumptions& assumptions)
      : history_(history),
        is_list_(history.kind == TransactionHistory::Kind::lists),
        steps_(budget.steps),
        max_bytes_(budget.bytes / 4),
        assumed_(assumed_order(history, assumptions)) {
    answer_.validity_by_level.assign(isolation_levels().size(), Validity::unknown);
    answer_.transactions = static_cast<std::size_t>(
        std::count(history.is_committed.begin(), history.is_committed.end(), true));
  }

  IsolationResult check(std::optional<IsolationLevel> asked) {
    if (history_.has_other_operations) {
      answer_.why_unknown = first_complaint(history_);
      return std::move(answer_);
    }
    const bool may_be_quick = !is_list_ && history_.order.empty() && history_.complaints.empty() &&
                              history_.misses.empty() && assumed_.pairs.empty() &&
                              assumed_.contradictions.empty();
    if (may_be_quick && asked && holds_by_quick_check(history_, *asked, max_bytes_, steps_)) {
      answer_.validity_by_level[number_of(*asked)] = Validity::valid;
      keep_what_is_contained();
      return std::move(answer_);
    }
    only_reads_ = transactions_that_only_read(history_);
    find_read_anomalies(history_, answer_.plain);
    find_in_contradictions(history_, answer_.plain);
    find_in_assumptions(history_, assumed_.contradictions, answer_.plain);
    answer_.pairs = assumed_.pairs;
    const DependencyGraph graph = dependency_graph(history_, {true, true, {}, assumed_.pairs});
    answer_.edges = graph.edges();
    const CyclicSubgraph certain = cyclic_subgraph_of(graph);
    find_pairwise_anomalies(history_, certain.transaction_of, answer_.plain);
    break_by_views_of_queries(certain);
    if (asked && holds_alone(*asked, certain)) {
      answer_.validity_by_level[number_of(*asked)] = Validity::valid;
      keep_what_is_contained();
      return std::move(answer_);
    }
    look_for_dirty_writes(certain);
    for (Cycle& cycle : cycles_of_each_kind(certain, steps_)) add_cycle(std::move(cycle));
    for (const IsolationLevel level : isolation_levels()) {
      if (is_broken(level, certain))
        answer_.validity_by_level[number_of(level)] = Validity::invalid;
    }
    show_what_holds(certain);
    std::ranges::stable_sort(answer_.cycles, {}, [](const auto& found) {
      return std::ranges::find(isolation_levels(), found.forbidden_from);
    });
    return std::move(answer_);
  }

  Validity decide(IsolationLevel level) {
    const ForbiddenCycles limits = forbidden_cycles_of(level);
    if (std::ranges::count(levels_of_orders, level) == 0) return check(level)[level];
    find_read_anomalies(history_, answer_.plain);
    find_in_assumptions(history_, assumed_.contradictions, answer_.plain);
    const CyclicSubgraph certain =
        cyclic_subgraph_of(dependency_graph(history_, {true, true, {}, assumed_.pairs}));
    find_pairwise_anomalies(history_, certain.transaction_of, answer_.plain);
    if (forbids_any_finding(answer_.plain, level) || has_cycle(certain, limits)) {
      return Validity::invalid;
    }
    if (level == IsolationLevel::repeatable_read) {
      only_reads_ = transactions_that_only_read(history_);
      break_by_views_of_queries(certain);
      if (answer_[level] == Validity::invalid) return Validity::invalid;
    }
    const OrderSearchResult found =
        find_order(history_, assumed_.pairs, limits, max_bytes_, steps_);
    if (found.kind == OrderSearchResult::Kind::impossible) return Validity::invalid;
    const bool holds = found.kind == OrderSearchResult::Kind::found &&
                       !has_cycle(tangle_with(found.order), limits);
    return holds ? Validity::valid : Validity::unknown;
  }

  std::uint64_t steps_left() const { return steps_; }

 private:
  bool has_queries() const { return !is_list_ && !history_.plain_operations.empty(); }

  // Repeatable read implies the views, but its own search ignores the rows that a query missed.
  void break_by_views_of_queries(const CyclicSubgraph& certain) {
    if (!has_queries()) return;
    for (const IsolationLevel level :
         {IsolationLevel::monotonic_atomic_view, IsolationLevel::read_atomic}) {
      if (answer_[level] == Validity::invalid || forbids_any_finding(answer_.plain, level)) return;
      if (has_cycle(certain, forbidden_cycles_of(level))) return;
      break_by_view(level);
    }
  }

  // The levels that allow dirty reads are checked by these alone.
  void look_for_dirty_writes(const CyclicSubgraph& certain) {
    bool is_weaker_broken = false;
    for (const IsolationLevel level : isolation_levels()) {
      const ForbiddenCycles limits = forbidden_cycles_of(level);
      if (limits.rule != CycleRule::writes) continue;
      Validity& validity = of_writes_[level];
      validity = is_weaker_broken ? Validity::invalid : Validity::valid;
      if (is_weaker_broken || (list_reads_agree(history_) && !has_cycle(certain, limits))) continue;
      // Hardly anybody asks for that level, and everybody waits: half a second at most.
      constexpr std::uint64_t limit = 500'000;
      std::uint64_t share = std::min(steps_ / 10, limit);
      steps_ -= share;
      DirtyWrites found = find_dirty_writes(history_, assumed_.pairs, share, limits);
      steps_ += share;
      if (!found.is_decided) validity = Validity::unknown;
      if (!found.cycle) continue;
      validity = Validity::invalid;
      is_weaker_broken = true;
      answer_.cycles.push_back({level, std::move(*found.cycle), {}, std::move(found.versions)});
    }
  }

  void add_cycle(Cycle cycle) {
    for (const IsolationLevel level : isolation_levels()) {
      if (!forbids(forbidden_cycles_of(level), cycle, only_reads_)) continue;
      if (of_writes_.contains(level)) {
        // Some of these need not have taken effect, unless such a cycle is known.
        if (of_writes_[level] == Validity::invalid) return;
        continue;
      }
      answer_.cycles.push_back({level, std::move(cycle), {}, {}});
      return;
    }
  }

  bool is_explained(IsolationLevel level) const {
    return std::any_of(answer_.cycles.begin(), answer_.cycles.end(), [&](const auto& found) {
      return implies(level, found.forbidden_from) ||
             (found.name.empty() && forbids(forbidden_cycles_of(level), found.cycle, only_reads_));
    });
  }

  // A cycle is looked for unless one is known that the level forbids.
  bool is_broken(IsolationLevel level, const CyclicSubgraph& tangle) {
    const bool is_plain = forbids_any_finding(answer_.plain, level);
    if (of_writes_.contains(level)) return is_plain || of_writes_[level] == Validity::invalid;
    if (is_explained(level)) return true;
    const bool is_causal = is_list_ && forbidden_cycles_of(level).rule == CycleRule::causal;
    CycleSearchResult found =
        is_causal && tangle.graph.nodes() > 0
            ? find_missed_cause(forbidden_cycles_of(level))
            : find_cycle(tangle, forbidden_cycles_of(level), only_reads_, steps_);
    if (is_causal && !found.is_decided) undecided_.insert(level);
    if (found.cycle) answer_.cycles.push_back({level, std::move(*found.cycle), {}, {}});
    return is_plain || found.cycle.has_value();
  }

  // In lists a read may miss a version that caused it, and the one before that which did not.
  CycleSearchResult find_missed_cause(const ForbiddenCycles& limits) {
    const GraphOptions options{limits.has_sessions, false, {}, {}, true, true};
    return find_cycle(cyclic_subgraph_of(dependency_graph(history_, options)), limits, only_reads_,
                      steps_);
  }

  // Whether reads tell all that matters. Any order that has no cycle with what is certain can be
  // taken for open appends too.
  bool is_certain(const CyclicSubgraph& certain) const {
    return is_list_ && (certain.graph.nodes() == 0 || !leaves_order_open(history_));
  }

  // Shown without a look at the other levels; false where it takes that.
  bool holds_alone(IsolationLevel level, const CyclicSubgraph& certain) {
    const ForbiddenCycles limits = forbidden_cycles_of(level);
    if (!history_.complaints.empty() || forbids_any_finding(answer_.plain, level)) return false;
    if (answer_[level] == Validity::invalid) return false;
    if (!EventGraph::decides(limits.rule) || has_cycle(certain, limits)) return false;
    if (is_certain(certain)) return true;
    // More is known at a stronger level, so that an order is found sooner.
    for (const IsolationLevel stronger : levels_of_orders) {
      const ForbiddenCycles stricter = forbidden_cycles_of(stronger);
      if (!implies(stronger, level) || forbids_any_finding(answer_.plain, stronger)) continue;
      if (answer_[stronger] == Validity::invalid || has_cycle(certain, stricter)) continue;
      const OrderSearchResult found =
          find_order(history_, assumed_.pairs, stricter, max_bytes_, steps_);
      if (found.kind == OrderSearchResult::Kind::found) {
        return !has_cycle(tangle_with(found.order), limits);
      }
    }
    return false;
  }

  void show_what_holds(const CyclicSubgraph& certain) {
    if (!history_.complaints.empty()) {
      answer_.why_unknown = first_complaint(history_);
      return;
    }
    for (const auto& [level, validity] : of_writes_) {
      if (answer_[level] == Validity::unknown)
        answer_.validity_by_level[number_of(level)] = validity;
    }
    if (is_certain(certain)) {
      keep_where_no_cycle(certain);
    } else {
      look_for_orders();
      keep_what_is_seen();
      keep_where_no_cycle(tangle_with(transactions_by_completion(history_)));
      keep_what_is_contained();
    }
    if (answer_[IsolationLevel::update_atomic] == Validity::unknown) decide_update_atomic();
    const bool is_decided =
        std::find(answer_.validity_by_level.begin(), answer_.validity_by_level.end(),
                  Validity::unknown) == answer_.validity_by_level.end();
    if (is_decided) return;
    answer_.why_unknown =
        open_ > 0
            ? fmt::format("the budget ran out, and {} pairs of writes to one key have no order yet",
                          open_)
        : steps_ == 0 ? "the budget ran out before all orders of the writes were tried"
                      : "reads do not determine the order of all writes, and none was found that "
                        "explains them";
    answer_.why_unknown +=
        "; try fewer clients on one key, reading a key before writing it, appending to lists, a "
        "known order (--assume, --transaction-order)";
    if (open_ > 0 || steps_ == 0) answer_.why_unknown += ", or a larger budget";
  }

  // One order of the versions must satisfy both read atomic and cursor stability. For lists, what
  // read atomic demands does not depend on the order.
  void decide_update_atomic() {
    constexpr IsolationLevel level = IsolationLevel::update_atomic;
    Validity& validity = answer_.validity_by_level[number_of(level)];
    validity =
        worst(answer_[IsolationLevel::read_atomic], answer_[IsolationLevel::cursor_stability]);
    if (is_list_ || validity != Validity::valid) return;
    const auto seen = atomic_visibility_order(history_, view_rule_of(level));
    if (!seen || seen->empty()) return;
    const OrderSearchResult found =
        find_order(history_, with_assumed(*seen), forbidden_cycles_of(level), max_bytes_, steps_);
    if (found.kind == OrderSearchResult::Kind::out_of_budget) validity = Validity::unknown;
    if (found.kind != OrderSearchResult::Kind::impossible) return;
    break_level(level);
    if (!break_by_pairs(level, found.pairs, "")) answer_.without_order.push_back(level);
  }

  CyclicSubgraph tangle_with(const std::vector<std::uint32_t>& order) const {
    const std::vector<std::uint32_t> ranks = ranks_of(history_, order);
    return cyclic_subgraph_of(dependency_graph(history_, {true, true, ranks, assumed_.pairs}));
  }

  void look_for_orders() {
    std::vector<std::pair<IsolationLevel, std::vector<VersionPair>>> impossible;
    for (const IsolationLevel level : levels_of_orders) {
      if (answer_[level] != Validity::unknown) continue;
      std::uint64_t share = steps_ / 5;
      steps_ -= share;
      OrderSearchResult found =
          find_order(history_, assumed_.pairs, forbidden_cycles_of(level), max_bytes_, share);
      steps_ += share;
      if (found.kind == OrderSearchResult::Kind::found) {
        keep_where_no_cycle(tangle_with(found.order));
        keep_what_is_contained();
      } else if (found.kind == OrderSearchResult::Kind::impossible) {
        break_level(level);
        std::erase_if(impossible, [&](const auto& other) { return implies(other.first, level); });
        impossible.emplace_back(level, std::move(found.pairs));
      } else {
        open_ = std::max(open_, found.open);
      }
    }
    for (const auto& [level, pairs] : impossible) {
      if (!break_by_pairs(level, pairs, "")) answer_.without_order.push_back(level);
    }
  }

  void break_level(IsolationLevel level) {
    for (const IsolationLevel other : isolation_levels()) {
      if (implies(other, level)) answer_.validity_by_level[number_of(other)] = Validity::invalid;
    }
  }

  // False when no cycle shows it.
  bool break_by_pairs(IsolationLevel level, const std::vector<VersionPair>& pairs,
                      std::string name) {
    const ForbiddenCycles limits = forbidden_cycles_of(level);
    const CyclicSubgraph tangle = cyclic_subgraph_of(
        dependency_graph(history_, {limits.has_sessions, limits.has_real_time, {}, pairs}));
    CycleSearchResult found = find_cycle(tangle, limits, only_reads_, steps_);
    if (!found.cycle) return false;
    break_level(level);
    const bool is_known = std::ranges::any_of(answer_.cycles, [&](const auto& known) {
      return implies(level, known.forbidden_from) && known.cycle.steps == found.cycle->steps;
    });
    if (is_known) return true;
    answer_.cycles.push_back({level, std::move(*found.cycle), std::move(name), {}, true});
    std::vector<VersionPair> all;
    std::set_union(answer_.pairs.begin(), answer_.pairs.end(), pairs.begin(), pairs.end(),
                   std::back_inserter(all));
    answer_.pairs = std::move(all);
    return true;
  }

  // Levels that depend on who saw whom, and not on a choice: what does not break them keeps them.
  void keep_what_is_seen() {
    for (const IsolationLevel level : isolation_levels()) {
      const CycleRule rule = forbidden_cycles_of(level).rule;
      if (answer_[level] != Validity::unknown || undecided_.contains(level)) continue;
      if (is_atomic_view_level(level) && !is_list_) {
        break_by_view(level);
      } else if (rule == CycleRule::causal && !is_list_) {
        if (!break_by_causes(level)) continue;
      } else if (rule != CycleRule::dependencies && rule != CycleRule::own &&
                 rule != CycleRule::causal) {
        continue;
      }
      if (answer_[level] == Validity::unknown)
        answer_.validity_by_level[number_of(level)] = Validity::valid;
    }
  }

  std::vector<VersionPair> with_assumed(const std::vector<VersionPair>& pairs) const {
    std::vector<VersionPair> all;
    std::set_union(assumed_.pairs.begin(), assumed_.pairs.end(), pairs.begin(), pairs.end(),
                   std::back_inserter(all));
    return all;
  }

  void break_by_view(IsolationLevel level) {
    const std::string name(level == IsolationLevel::strong_session_read_atomic
                               ? ""
                               : to_string(is_monotonic_view(level)
                                               ? PlainAnomaly::vanished
                                               : PlainAnomaly::fractured_read));
    // What misses the first version of a key has been found in the reads.
    const auto pairs = atomic_visibility_order(history_, view_rule_of(level));
    if (pairs) break_by_pairs(level, with_assumed(*pairs), name);
  }

  // False when the budget does not allow to say.
  bool break_by_causes(IsolationLevel level) {
    const InferredOrder order =
        infer_causal_order(history_, max_bytes_, steps_, forbidden_cycles_of(level).has_sessions);
    if (order.kind == InferredOrder::Kind::too_much) return false;
    if (break_by_pairs(level, with_assumed(order.pairs), "")) return true;
    // Two queries of a transaction read different versions of a key, and no order is known of them.
    if (has_queries() && transaction_effects(history_, nullptr).is_contradictory) {
      break_level(level);
      answer_.without_order.push_back(level);
    }
    return true;
  }

  void keep_what_is_contained() {
    for (const IsolationLevel kept : isolation_levels()) {
      if (answer_[kept] != Validity::valid) continue;
      for (const IsolationLevel level : isolation_levels()) {
        if (implies(kept, level)) answer_.validity_by_level[number_of(level)] = Validity::valid;
      }
    }
  }

  void keep_where_no_cycle(const CyclicSubgraph& tangle) {
    for (const IsolationLevel level : isolation_levels()) {
      if (answer_[level] != Validity::unknown || undecided_.contains(level)) continue;
      // What was missed of causes has been looked for, what was seen in part, and dirty writes.
      const CycleRule rule = forbidden_cycles_of(level).rule;
      const bool needs_pairs = rule == CycleRule::causal || is_atomic_view_level(level) ||
                               level == IsolationLevel::update_atomic;
      if ((needs_pairs && !is_list_) || rule == CycleRule::writes) continue;
      const CycleSearchResult found =
          find_cycle(tangle, forbidden_cycles_of(level), only_reads_, steps_);
      if (found.is_decided && !found.cycle)
        answer_.validity_by_level[number_of(level)] = Validity::valid;
    }
  }

  const TransactionHistory& history_;
  const bool is_list_;
  std::uint64_t steps_;
  const std::size_t max_bytes_;
  const AssumedOrder assumed_;
  std::vector<bool> only_reads_;
  std::map<IsolationLevel, Validity> of_writes_;  // by the search for dirty writes
  std::set<IsolationLevel> undecided_;  // causal levels of lists whose search ran out of budget
  std::size_t open_ = 0;                // pairs of versions that a search left without an order
  IsolationResult answer_;
};

}  // namespace

IsolationResult check_known_reads(const TransactionHistory& history, const CheckBudget& budget,
                                  const Assumptions& assumptions,
                                  std::optional<IsolationLevel> asked) {
  return IsolationChecker(history, budget, assumptions).check(asked);
}

Validity decide_level(const TransactionHistory& history, IsolationLevel level,
                      const Assumptions& assumptions, CheckBudget& budget) {
  IsolationChecker check(history, budget, assumptions);
  const Validity validity = check.decide(level);
  budget.steps = check.steps_left();
  return validity;
}

std::vector<bool> transactions_that_only_read(const TransactionHistory& history) {
  std::vector<bool> only_reads(history.size(), true);
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    for (const TransactionHistory::Access& access : history.accesses_of(i)) {
      if (access.is_write) only_reads[i] = false;
    }
  }
  return only_reads;
}

std::vector<std::uint32_t> transactions_by_completion(const TransactionHistory& history) {
  std::vector<std::uint32_t> transactions(history.size());
  std::iota(transactions.begin(), transactions.end(), 0U);
  std::stable_sort(transactions.begin(), transactions.end(), [&](std::uint32_t a, std::uint32_t b) {
    return history.intervals[a].end < history.intervals[b].end;
  });
  return transactions;
}

bool leaves_order_open(const TransactionHistory& history) {
  const VersionOrders orders(history, {});
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    const auto open = orders.unordered_of(key);
    for (const std::uint32_t version : open) {
      if (history.versions[version].writer != history.versions[open.front()].writer) return true;
    }
  }
  return false;
}

bool list_reads_agree(const TransactionHistory& history) {
  return std::ranges::all_of(history.keys, [](const TransactionHistory::Key& key) {
    return key.other_reader == TransactionHistory::none;
  });
}

std::string first_complaint(const TransactionHistory& history) {
  const TransactionHistory::Complaint& first = history.complaints.front();
  const std::uint64_t more = history.complaints.size() + history.more_complaints - 1;
  return fmt::format("the transaction of process {} ({}) cannot be checked: {}{}",
                     process_name(history.operations[first.transaction]),
                     invocation_place(history.operations[first.transaction]), first.message,
                     more > 0 ? fmt::format("; and {} more like it", more) : "");
}

}  // namespace faultrig
