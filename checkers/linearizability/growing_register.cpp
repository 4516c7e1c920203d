#include "checkers/linearizability/growing_register.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizability/register/growing_values.hpp"
#include "checkers/linearizability/register/missed_mutation.hpp"
#include "checkers/linearizability/register/register_search.hpp"
#include "checkers/linearizability/search.hpp"

namespace faultrig {
namespace {

// Translates a history with appends into register operations, and runs the frontier search on it.
class GrowingRegister {
 public:
  GrowingRegister(const AnyModel& model, std::span<const Interval> intervals)
      : model_(model), intervals_(intervals) {}

  // Returns whether the history has appends, and only values that GrowingValues supports.
  bool is_applicable() {
    bool has_appends = false, has_text = holds_text(model_.initial()), has_items = false;
    for (const Interval& interval : intervals_) {
      if (const auto appended = model_.appended(interval.command)) {
        const Value& value = model_.value_of(*appended);
        has_appends = true;
        are_values_supported_ = are_values_supported_ && !value.is_keyword();
        (value.is_string() ? has_text : has_items) = true;
        continue;
      }
      for (const auto& state : {model_.observed(interval.command), model_.written(interval.command),
                                model_.excluded(interval.command)}) {
        has_text = (state && holds_text(*state)) || has_text;
      }
    }
    return has_appends && are_values_supported_ && !(has_text && has_items);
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
    for (const Interval& interval : intervals_)
      operations.push_back(to_register_operation(interval));
    const ModelState initial = values_.number_of(model_.value_of(model_.initial()));
    auto found = search_register(operations, initial, limits, &values_);
    if (!found || !is_decision(found->result.end)) return std::nullopt;
    // If the reconstructed order lacks a certain operation, report the verdict without an order.
    if (found->result.end == SearchEnd::linearizable && !has_all_certain(found->result.order)) {
      found->result.order.clear();
    }
    return Decision{std::move(found->result), std::string(found->procedure), {}};
  }

 private:
  bool has_all_certain(const std::vector<std::uint32_t>& order) const {
    std::vector<bool> is_placed(intervals_.size(), false);
    for (const std::uint32_t number : order) is_placed[number] = true;
    for (std::size_t i = 0; i < intervals_.size(); ++i) {
      if (intervals_[i].is_certain() && !is_placed[i]) return false;
    }
    return true;
  }
  bool holds_text(ModelState state) {
    const Value& value = model_.value_of(state);
    are_values_supported_ = are_values_supported_ && GrowingValues::can_hold(value);
    return value.is_string();
  }

  RegisterOperation to_register_operation(const Interval& interval) {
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
  bool are_values_supported_ = true;
};

}  // namespace

std::optional<Decision> stale_read_of_growing_register(AnyModel& model,
                                                       std::span<const Interval> intervals,
                                                       const SearchLimits& limits) {
  if (!GrowingRegister(model, intervals).is_applicable()) return std::nullopt;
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

std::optional<Decision> search_growing_register(const AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits) {
  GrowingRegister growing(model, intervals);
  if (!growing.is_applicable()) return std::nullopt;
  return growing.decide(limits);
}

std::optional<Decision> decide_growing_register(AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits) {
  if (!GrowingRegister(model, intervals).is_applicable()) return std::nullopt;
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
    first = general.resume(limits.after(frontier_steps, long_turn));
  }
  first.steps += frontier_steps;
  if (is_decision(first.end)) {
    return Decision{std::move(first), std::string(Decision::general_search), {}};
  }
  auto decision = search_growing_register(model, intervals, limits.after(first.steps));
  if (decision) decision->result.steps += first.steps;
  return decision;
}

}  // namespace faultrig
