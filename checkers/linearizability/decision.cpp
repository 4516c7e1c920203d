#include "checkers/linearizability/decision.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"
#include "checkers/linearizability/fast/procedures.hpp"
#include "checkers/linearizability/object_parts.hpp"
#include "checkers/linearizability/queue_by_dequeues.hpp"
#include "checkers/linearizability/register/growing_values.hpp"
#include "checkers/linearizability/register/missed_mutation.hpp"
#include "checkers/linearizability/register/register_search.hpp"
#include "checkers/linearizability/register/zones.hpp"
#include "checkers/linearizability/search.hpp"
#include "checkers/linearizability/search_in_turns.hpp"
#include "checkers/linearizability/search_result.hpp"
#include "checkers/linearizability/stack_search.hpp"

namespace faultrig {

// The polynomial procedures of fast/ for the models they are about: collections that start empty
// and whose inserted values are distinct. Each looks at the history and says whether it applies.

// With the name of the procedure. Nothing for a model that has no fast path, or a history that it
// does not apply to.
std::optional<std::pair<FastVerdict, std::string>> decide_fast(const AnyModel& model,
                                                               std::span<const Interval> intervals);

// Queues and stacks that are wrong show it in few of their values, mostly in one or two.
//
// Leaving out all that is about some elements keeps a history linearizable (models/collection.hpp),
// so a few elements without an order convict the whole. Every value is checked alone, then pairs,
// those first that the fewest operations are about; each gets a share in proportion. Values that
// have orders prove nothing.
// Cost: linear in the length for each pair, and no more pairs than `max_operations` allows.

// Nothing where no few elements contradict each other, or the model has none.
std::optional<Decision> contradiction_of_few_elements(AnyModel& model,
                                                      std::span<const Interval> intervals,
                                                      const SearchLimits& limits);

namespace {

using Named = std::pair<FastVerdict, std::string>;

// If the linearization needs removals with unknown outcomes, the verdict omits it, since the model
// may have them take other values.
FastVerdict verdict_on_bag(const std::vector<CollectionOperation>& operations) {
  FastVerdict verdict = decide_bag(operations);
  if (verdict.is_applicable || !unknown_removals_explain_bag(operations)) return verdict;
  return linearizable_as({});
}

Named verdict_on(CollectionKind kind, const std::vector<CollectionOperation>& operations,
                 bool has_whole_reads) {
  switch (kind) {
    case CollectionKind::fifo_queue:
      return {decide_fifo_queue(operations), "overtaking pairs of distinct values"};
    case CollectionKind::stack:
      return {decide_stack(operations), "peeling of distinct values"};
    case CollectionKind::unordered_queue:
      return {verdict_on_bag(operations), "lives of distinct values"};
    case CollectionKind::list:
      return {decide_list(operations), "prefixes of distinct values"};
    case CollectionKind::set:
      if (has_whole_reads) {
        return {decide_set_reads(operations), "chain of reads of distinct values"};
      }
      return {decide_set(operations), "lives of distinct values"};
    case CollectionKind::none:
      break;
  }
  return {};
}

class FewElements {
 public:
  FewElements(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits)
      : model_(model), intervals_(intervals), limits_(limits) {
    std::map<std::uint32_t, std::vector<std::uint32_t>> by_element;
    for (std::uint32_t i = 0; i < intervals.size(); ++i) {
      if (const auto element = model.element(intervals[i].command)) {
        by_element[*element].push_back(i);
      } else {
        always_.push_back(i);
      }
    }
    for (auto& [element, numbers] : by_element) elements_.push_back(std::move(numbers));
    std::ranges::stable_sort(elements_, {}, &std::vector<std::uint32_t>::size);
  }

  std::optional<Decision> run() {
    for (std::size_t i = 0; i < elements_.size(); ++i) {
      if (fails({i})) return violation();
    }
    // (0, 1), (0, 2), (1, 2), (0, 3) ...
    for (std::size_t j = 1; j < elements_.size(); ++j) {
      for (std::size_t i = 0; i < j; ++i) {
        if (fails({i, j})) return violation();
        if (is_over()) return std::nullopt;
      }
    }
    return std::nullopt;
  }

 private:
  static constexpr std::uint64_t steps_an_operation = 100;
  // the total size of all subsets, in histories
  static constexpr std::uint64_t max_operations = 10;

  bool is_over() const {
    return looked_at_ > max_operations * intervals_.size() || steps_ >= limits_.steps ||
           limits_.stop.stop_requested();
  }

  bool fails(std::initializer_list<std::size_t> elements) {
    if (is_over()) return false;
    part_ = always_;
    for (const std::size_t element : elements) {
      part_.insert(part_.end(), elements_[element].begin(), elements_[element].end());
    }
    if (part_.size() == intervals_.size()) return false;  // not a proper subset
    std::ranges::sort(part_);
    looked_at_ += part_.size();
    std::vector<Interval> kept;
    for (const std::uint32_t number : part_) kept.push_back(intervals_[number]);
    result_ = Search(model_, kept, limits_.after(steps_, steps_an_operation * part_.size())).run();
    steps_ += result_.steps;
    return result_.end == SearchEnd::impossible;
  }

  Decision violation() {
    result_.steps = steps_;
    result_.order.clear();  // it covers only the subset
    return {std::move(result_), "few values alone", std::move(part_)};
  }

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  std::vector<std::vector<std::uint32_t>> elements_;  // intervals by element, the rarest first
  std::vector<std::uint32_t> always_;                 // the intervals that concern no element
  std::vector<std::uint32_t> part_;
  SearchResult result_;
  std::uint64_t looked_at_ = 0;
  std::uint64_t steps_ = 0;
};

// Translates a history with appends into register operations, and runs the frontier search on it.
class GrowingRegister {
 public:
  GrowingRegister(const AnyModel& model, std::span<const Interval> intervals)
      : model_(model), intervals_(intervals) {}

  // Returns whether the history has appends, and only values that GrowingValues supports.
  bool is_one() {
    bool grows = false, has_text = holds_text(model_.initial()), has_items = false;
    for (const Interval& interval : intervals_) {
      if (const auto appended = model_.appended(interval.command)) {
        const Value& value = model_.value_of(*appended);
        grows = true;
        can_grow_ = can_grow_ && !value.is_keyword();
        (value.is_string() ? has_text : has_items) = true;
        continue;
      }
      for (const auto& state : {model_.observed(interval.command), model_.written(interval.command),
                                model_.excluded(interval.command)}) {
        has_text = (state && holds_text(*state)) || has_text;
      }
    }
    return grows && can_grow_ && !(has_text && has_items);
  }

  std::optional<Decision> decide(const SearchLimits& limits) {
    for (const Interval& interval : intervals_) {
      const auto seen = model_.observed(interval.command);
      const auto other = seen ? seen : model_.excluded(interval.command);
      if (other) values_.add_seen(model_.value_of(*other));
    }
    values_.sort_seen();
    for (const Interval& interval : intervals_) {
      const auto appended = model_.appended(interval.command);
      if (appended) values_.suffix_of(model_.value_of(*appended));
    }
    std::vector<RegisterOperation> operations;
    for (const Interval& interval : intervals_) operations.push_back(on_register(interval));
    const ModelState initial = values_.number_of(model_.value_of(model_.initial()));
    auto found = search_register(operations, initial, limits, &values_);
    if (!found || !is_decision(found->result.end)) return std::nullopt;
    // If the reconstructed order lacks a certain operation, report the verdict without an order.
    if (found->result.end == SearchEnd::linearizable && !holds_all(found->result.order)) {
      found->result.order.clear();
    }
    return Decision{std::move(found->result), std::string(found->procedure), {}};
  }

 private:
  bool holds_all(const std::vector<std::uint32_t>& order) const {
    std::vector<bool> is_placed(intervals_.size(), false);
    for (const std::uint32_t number : order) is_placed[number] = true;
    for (std::size_t i = 0; i < intervals_.size(); ++i) {
      if (intervals_[i].is_certain() && !is_placed[i]) return false;
    }
    return true;
  }
  bool holds_text(ModelState state) {
    const Value& value = model_.value_of(state);
    can_grow_ = can_grow_ && GrowingValues::can_hold(value);
    return value.is_string();
  }

  RegisterOperation on_register(const Interval& interval) {
    using Kind = RegisterOperation::Kind;
    RegisterOperation operation;
    operation.invoked_at = interval.invoked_at;
    operation.completed_at = interval.completed_at;
    const auto seen = model_.observed(interval.command);
    const auto written = model_.written(interval.command);
    const auto excluded = model_.excluded(interval.command);
    if (const auto appended = model_.appended(interval.command)) {
      operation.kind = Kind::append;
      operation.desired = values_.suffix_of(model_.value_of(*appended));
      return operation;
    }
    operation.kind = excluded   ? Kind::mismatch
                     : !written ? Kind::read
                     : seen     ? Kind::cas
                                : Kind::write;
    if (seen || excluded) {
      operation.expected = values_.number_of(model_.value_of(excluded ? *excluded : *seen));
    }
    if (written) operation.desired = values_.number_of(model_.value_of(*written));
    return operation;
  }

  const AnyModel& model_;
  std::span<const Interval> intervals_;
  GrowingValues values_;
  bool can_grow_ = true;
};

std::optional<Decision> stale_read_of_growing_register(AnyModel& model,
                                                       std::span<const Interval> intervals,
                                                       const SearchLimits& limits) {
  if (!GrowingRegister(model, intervals).is_one()) return std::nullopt;
  auto missed = find_missed_mutation(model, intervals);
  if (!missed) return std::nullopt;
  // A violation at the very start, as from a wrong initial value, explains the later ones.
  constexpr std::uint64_t steps_for_start = 200;
  SearchResult result = Search(model, intervals, limits.after(0, steps_for_start)).run();
  if (result.end == SearchEnd::impossible) {
    return Decision{std::move(result), std::string(Decision::general_search), {}};
  }
  result = {};
  result.end = SearchEnd::impossible;
  result.steps = intervals.size();
  result.stuck_at = intervals[missed->read].completed_at;
  return Decision{std::move(result), "a read that misses a completed change",
                  std::move(missed->contradiction)};
}

}  // namespace

std::optional<Named> decide_fast(const AnyModel& model, std::span<const Interval> intervals) {
  if (model.collection() == CollectionKind::none || !model.starts_empty()) return std::nullopt;
  std::vector<CollectionOperation> operations;
  operations.reserve(intervals.size());
  bool has_whole_reads = false;
  for (const Interval& interval : intervals) {
    CollectionOperation operation = model.as_collection(interval.command);
    operation.invoked_at = interval.invoked_at;
    operation.completed_at = interval.completed_at;
    has_whole_reads = has_whole_reads || operation.action == CollectionAction::read_all;
    operations.push_back(operation);
  }
  Named named = verdict_on(model.collection(), operations, has_whole_reads);
  if (!named.first.is_applicable) return std::nullopt;
  // With reads of the whole collection, the contradiction holds only for some of the elements that
  // they show. A core consists of unmodified operations, so it cannot start from that.
  if (has_whole_reads) named.first.contradiction.clear();
  return named;
}

std::optional<Decision> contradiction_of_few_elements(AnyModel& model,
                                                      std::span<const Interval> intervals,
                                                      const SearchLimits& limits) {
  return FewElements(model, intervals, limits).run();
}

std::optional<Decision> search_growing_register(const AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits) {
  GrowingRegister growing(model, intervals);
  if (!growing.is_one()) return std::nullopt;
  return growing.decide(limits);
}

std::optional<Decision> decide_growing_register(AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits) {
  if (!GrowingRegister(model, intervals).is_one()) return std::nullopt;
  // Each search often finishes at once where the other gets stuck, so both get a short turn first.
  // That does not pay with unknown outcomes, which make the frontier wide.
  const std::uint64_t long_turn = 100 * intervals.size();
  const bool are_certain = std::ranges::all_of(intervals, &Interval::is_certain);
  const std::uint64_t short_turn = are_certain ? 1000 + 10 * intervals.size() : long_turn;
  Search general(model, intervals, limits.after(0, std::min(short_turn, long_turn)));
  SearchResult first = general.run();
  std::uint64_t frontier_steps = 0;
  if (first.end == SearchEnd::steps_spent && short_turn < long_turn) {
    const SearchLimits turn = limits.after(first.steps, 2 * short_turn);
    if (auto decision = search_growing_register(model, intervals, turn)) {
      decision->result.steps += first.steps;
      return decision;
    }
    frontier_steps = turn.steps;
    first = general.go_on(limits.after(frontier_steps, long_turn));
  }
  first.steps += frontier_steps;
  if (is_decision(first.end)) {
    return Decision{std::move(first), std::string(Decision::general_search), {}};
  }
  auto decision = search_growing_register(model, intervals, limits.after(first.steps));
  if (decision) decision->result.steps += first.steps;
  return decision;
}

std::optional<RegisterOperation> as_register_operation(const AnyModel& model,
                                                       const Interval& interval) {
  RegisterOperation operation;
  const auto observed = model.observed(interval.command);
  const auto written = model.written(interval.command);
  if (model.is_blind(interval.command) && written) {
    operation.kind = RegisterOperation::Kind::write;
  } else if (observed) {
    operation.kind = model.is_pure(interval.command) ? RegisterOperation::Kind::read
                                                     : RegisterOperation::Kind::cas;
    if (!model.is_pure(interval.command) && !written) return std::nullopt;
  } else if (const auto excluded = model.excluded(interval.command)) {
    operation.kind = RegisterOperation::Kind::mismatch;
    operation.expected = *excluded;
  } else {
    return std::nullopt;
  }
  if (observed) operation.expected = *observed;
  if (operation.kind != RegisterOperation::Kind::read) operation.desired = written.value_or(0);
  operation.invoked_at = interval.invoked_at;
  operation.completed_at = interval.completed_at;
  return operation;
}

std::optional<std::vector<RegisterOperation>> as_register(const AnyModel& model,
                                                          std::span<const Interval> intervals) {
  if (!model.remembers_only_last_write()) return std::nullopt;
  std::vector<RegisterOperation> operations;
  operations.reserve(intervals.size());
  for (const Interval& interval : intervals) {
    const auto operation = as_register_operation(model, interval);
    if (!operation) return std::nullopt;
    operations.push_back(*operation);
  }
  return operations;
}

std::optional<Decision> decide_register(std::span<const RegisterOperation> operations,
                                        ModelState initial, const SearchLimits& limits,
                                        Wanted wanted) {
  if (auto zones = order_by_zones(operations, initial)) {
    return Decision{std::move(zones->result), "zones of distinct values",
                    std::move(zones->contradiction)};
  }
  if (auto found = search_register(operations, initial, limits, nullptr, wanted)) {
    return Decision{std::move(found->result), std::string(found->procedure), {}};
  }
  return std::nullopt;
}

Decision decide(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits) {
  if (const auto operations = as_register(model, intervals)) {
    if (auto decision = decide_register(*operations, model.initial(), limits)) {
      return *std::move(decision);
    }
  }
  if (auto stale = stale_read_of_growing_register(model, intervals, limits))
    return *std::move(stale);
  if (auto growing = decide_growing_register(model, intervals, limits.after(limits.steps / 2))) {
    return *growing;
  }
  if (auto fast = decide_fast(model, intervals)) {
    SearchResult result;
    result.steps = intervals.size();
    result.bytes = intervals.size() * 4 * sizeof(CollectionOperation);
    result.end = fast->first.is_linearizable ? SearchEnd::linearizable : SearchEnd::impossible;
    result.order = std::move(fast->first.order);
    if (!fast->first.is_linearizable) {
      result.order.clear();
      std::int64_t shown = -1;
      for (const std::uint32_t number : fast->first.contradiction) {
        if (intervals[number].is_certain()) shown = std::max(shown, intervals[number].completed_at);
      }
      if (shown >= 0) result.stuck_at = shown;
    }
    return {std::move(result), std::move(fast->second), std::move(fast->first.contradiction)};
  }
  if (auto parts = decide_by_parts(model, intervals, limits)) return *parts;
  if (auto few = contradiction_of_few_elements(model, intervals, limits)) return *few;
  if (auto queue = decide_queue_by_dequeues(model, intervals, limits)) return *queue;
  if (model.collection() == CollectionKind::stack) return decide_stack(model, intervals, limits);
  return search_in_turns(model, intervals, limits);
}

SearchResult search_order(AnyModel& model, std::span<const Interval> intervals,
                          const SearchLimits& limits) {
  if (const auto operations = as_register(model, intervals)) {
    auto found = search_register(*operations, model.initial(), limits);
    if (found) return std::move(found->result);
  }
  if (auto growing = decide_growing_register(model, intervals, limits.after(limits.steps / 2))) {
    const bool tells_it =
        growing->result.end != SearchEnd::linearizable || !growing->result.order.empty();
    if (tells_it) return std::move(growing->result);
  }
  return Search(model, intervals, limits).run();
}

}  // namespace faultrig
