#include "checkers/linearizability/stack_history.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace faultrig {
namespace {

std::int64_t count_below(const std::vector<std::int64_t>& ascending, std::int64_t bound) {
  return std::ranges::lower_bound(ascending, bound) - ascending.begin();
}

}  // namespace

StackHistory::StackHistory(const AnyModel& model, std::span<const Interval> intervals)
    : certain(certain_numbers(intervals)) {
  for (const std::uint32_t value : model.contents(model.initial())) {
    values = std::max(values, value + 1);
  }
  for (std::uint32_t number = 0; number < intervals.size(); ++number) {
    const CollectionOperation operation = model.as_collection(intervals[number].command);
    if (operation.value != CollectionOperation::no_value) {
      values = std::max(values, operation.value + 1);
    }
    if (!intervals[number].is_certain()) {
      add_unknown(operation, number);
    } else if (operation.action == CollectionAction::insert) {
      actions.push_back({Kind::push, operation.value});
    } else if (operation.action == CollectionAction::remove) {
      actions.push_back({Kind::pop, operation.value});
    } else {
      actions.push_back({Kind::saw_empty, 0});
    }
  }
  unknown_pushes.resize(values, none);
  pushes_begun.resize(values);
  for (std::size_t i = 0; i < certain.size(); ++i) {
    if (actions[i].kind != Kind::push) continue;
    pushes_begun[actions[i].value].push_back(intervals[certain[i]].invoked_at);
  }
  for (auto& begun : pushes_begun) std::ranges::sort(begun);
  note_earlier_pops(intervals);
}

void StackHistory::add_unknown(const CollectionOperation& operation, std::uint32_t number) {
  if (operation.action != CollectionAction::insert) return unknown[0].push_back(number);
  unknown_pushes.resize(values, none);
  std::uint32_t& group = unknown_pushes[operation.value];
  if (group == none) {
    group = static_cast<std::uint32_t>(unknown.size());
    unknown.emplace_back();
  }
  unknown[group].push_back(number);
}

void StackHistory::note_earlier_pops(std::span<const Interval> intervals) {
  constexpr std::int64_t never_before = std::numeric_limits<std::int64_t>::min();
  std::vector<std::uint32_t> by_end;
  for (std::uint32_t i = 0; i < certain.size(); ++i) {
    if (actions[i].kind == Kind::pop) by_end.push_back(i);
  }
  std::ranges::sort(by_end, {},
                    [&](std::uint32_t i) { return intervals[certain[i]].completed_at; });
  std::vector<std::int64_t> last_begun(values, never_before);
  earlier_pops.assign(certain.size(), never_before);
  for (const std::uint32_t i : by_end) {
    std::int64_t& last = last_begun[actions[i].value];
    earlier_pops[i] = last;
    last = std::max(last, intervals[certain[i]].invoked_at);
  }
}

bool StackHistory::is_pushed(std::uint32_t value, std::int64_t after, std::int64_t before) const {
  const auto next = std::ranges::upper_bound(pushes_begun[value], after);
  return next != pushes_begun[value].end() && *next < before;
}

std::size_t StackHistory::count_unknown() const {
  std::size_t count = 0;
  for (const auto& group : unknown) count += group.size();
  return count;
}

std::vector<std::size_t> StackHistory::largest_counters(std::uint32_t counted_values) const {
  std::vector<std::size_t> largest;
  for (const auto& group : unknown) largest.push_back(std::max<std::size_t>(group.size(), 1));
  const std::size_t pops = largest[0];
  largest.resize(largest.size() + counted_values, pops);
  largest.push_back(1);
  return largest;
}

StackBalance::StackBalance(const StackHistory& history, std::span<const Interval> intervals,
                           std::span<const std::uint32_t> initial)
    : accounts_(history.values) {
  for (const std::uint32_t value : initial) ++accounts_[value].initial;
  for (std::size_t i = 0; i < history.certain.size(); ++i) {
    const Interval& interval = intervals[history.certain[i]];
    const auto [kind, value] = history.actions[i];
    const std::int64_t middle = interval.invoked_at + interval.completed_at;
    if (kind == StackHistory::Kind::saw_empty) {
      empty_pops_.push_back({interval.invoked_at, interval.completed_at});
    } else if (kind == StackHistory::Kind::push) {
      accounts_[value].push_middles.push_back(middle);
    } else {
      accounts_[value].pop_middles.push_back(middle);
      accounts_[value].pops.push_back({interval.completed_at, 0});
    }
  }
  std::ranges::sort(empty_pops_, {}, &Span::completed_at);
  for (std::uint32_t value = 0; value < history.values; ++value) {
    std::vector<std::int64_t> begun = history.pushes_begun[value];
    if (const std::uint32_t group = history.unknown_pushes[value]; group != StackHistory::none) {
      for (const std::uint32_t push : history.unknown[group]) {
        begun.push_back(intervals[push].invoked_at);
      }
    }
    settle(accounts_[value], std::move(begun));
  }
}

void StackBalance::settle(Account& account, std::vector<std::int64_t> pushes_begun) {
  std::ranges::sort(pushes_begun);
  std::ranges::sort(account.push_middles);
  std::ranges::sort(account.pop_middles);
  std::vector<Pop>& pops = account.pops;
  std::ranges::sort(pops, {}, &Pop::completed_at);
  for (std::size_t taken = pops.size(); taken > 0; --taken) {
    Pop& pop = pops[taken - 1];
    pop.spare = account.initial + count_below(pushes_begun, pop.completed_at) -
                static_cast<std::int64_t>(taken);
    if (taken < pops.size()) pop.spare = std::min(pop.spare, pops[taken].spare);
  }
}

std::optional<std::int64_t> StackBalance::spare(std::uint32_t value, std::int64_t moment) const {
  const std::vector<Pop>& pops = accounts_[value].pops;
  const auto next = std::ranges::lower_bound(pops, moment, {}, &Pop::completed_at);
  if (next == pops.end()) return std::nullopt;
  return next->spare;
}

std::optional<std::int64_t> StackBalance::surplus(std::uint32_t value, std::int64_t moment) const {
  const auto next = std::ranges::lower_bound(empty_pops_, moment, {}, &Span::completed_at);
  if (next == empty_pops_.end()) return std::nullopt;
  const std::int64_t middle = next->invoked_at + next->completed_at;
  const Account& account = accounts_[value];
  return account.initial + count_below(account.push_middles, middle) -
         count_below(account.pop_middles, middle);
}

}  // namespace faultrig
