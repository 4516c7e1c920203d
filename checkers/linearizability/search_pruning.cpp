#include "checkers/linearizability/search_pruning.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {
namespace {

struct CommandHash {
  std::size_t operator()(const AnyModel::Command& command) const {
    std::uint64_t hash = command.words[0] * 0x9e3779b97f4a7c15ULL ^ command.words[1];
    hash = (hash ^ (hash >> 32)) * 0xbf58476d1ce4e5b9ULL;
    return hash ^ (hash >> 29);
  }
};

std::vector<UnknownGroup> group_unknown(std::span<const Interval> intervals) {
  std::vector<UnknownGroup> groups;
  std::vector<std::uint32_t> unknown;
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    if (!intervals[i].is_certain()) unknown.push_back(i);
  }
  std::stable_sort(unknown.begin(), unknown.end(), [&](std::uint32_t a, std::uint32_t b) {
    return intervals[a].invoked_at < intervals[b].invoked_at;
  });
  for (std::uint32_t number : unknown) {
    auto same = std::find_if(groups.begin(), groups.end(), [&](const UnknownGroup& group) {
      return group.command == intervals[number].command;
    });
    if (same == groups.end())
      same = groups.insert(same, UnknownGroup{intervals[number].command, {}});
    same->intervals.push_back(number);
  }
  return groups;
}

}  // namespace

CommandKinds::CommandKinds(std::span<const Interval> intervals) {
  std::unordered_map<AnyModel::Command, std::uint32_t, CommandHash> numbers;
  of.reserve(intervals.size());
  for (const Interval& interval : intervals) {
    const auto [at, is_new] = numbers.try_emplace(interval.command, count);
    count += is_new ? 1 : 0;
    of.push_back(at->second);
  }
}

NeededValues::NeededValues(const AnyModel& model, std::span<const Interval> intervals)
    : model_(model), intervals_(intervals) {
  constexpr std::size_t max_per_piece = 8;  // accesses; whole reads of large sets are too dear
  const ObjectParts parts = model.parts();
  if (parts.are_sums || parts.initial.size() < 2) return;
  std::map<std::pair<std::uint32_t, std::int64_t>, std::uint32_t> numbers;
  const auto number_of = [&](std::uint32_t part, std::int64_t value) {
    const auto next = static_cast<std::uint32_t>(values_.size());
    const auto [at, is_new] = numbers.try_emplace({part, value}, next);
    if (is_new) {
      values_.push_back(value);
      writers_.emplace_back();
      unknown_writer_.push_back(Operation::never);
    }
    return at->second;
  };
  std::vector<PartAccess> accesses;
  begin_.push_back(0);
  for (const Interval& interval : intervals) {
    accesses.clear();
    model.add_accesses(interval.command, accesses);
    for (const PartAccess& access : accesses) {
      if (access.seen) {
        accesses_.push_back({access.part, number_of(access.part, *access.seen), false});
      }
      if (!access.written) continue;
      const std::uint32_t number = number_of(access.part, *access.written);
      accesses_.push_back({access.part, number, true});
      if (interval.is_certain()) {
        writers_[number].push_back(interval.invoked_at);
      } else {
        unknown_writer_[number] = std::min(unknown_writer_[number], interval.invoked_at);
      }
    }
    begin_.push_back(static_cast<std::uint32_t>(accesses_.size()));
    if (accesses_.size() > max_per_piece * (intervals.size() + 1)) {
      begin_.clear();
      return;
    }
  }
  open_writer_.assign(values_.size(), 0);
}

bool NeededValues::is_written_later(const Access& seen, std::int64_t from,
                                    std::int64_t until) const {
  if (unknown_writer_[seen.value] < until) return true;
  const std::vector<std::int64_t>& writers = writers_[seen.value];
  const auto next = std::ranges::upper_bound(writers, from);
  return next != writers.end() && *next < until;
}

bool NeededValues::can_be_written(ModelState state, std::span<const std::uint32_t> open,
                                  std::int64_t deadline) {
  ++stamp_;
  for (const std::uint32_t interval : open) {
    for (const Access& access : accesses_of(interval)) {
      if (access.is_write) open_writer_[access.value] = stamp_;
    }
  }
  for (const std::uint32_t interval : open) {
    for (const Access& access : accesses_of(interval)) {
      const bool is_there = access.is_write || open_writer_[access.value] == stamp_ ||
                            model_.part_in(state, access.part) == values_[access.value] ||
                            is_written_later(access, deadline, intervals_[interval].completed_at);
      if (!is_there) return false;
    }
  }
  return true;
}

ReachableSums::ReachableSums(const AnyModel& model, std::span<const Interval> intervals)
    : intervals_(intervals) {
  const auto is_small = [](std::int64_t number) { return number > -(1 << 30) && number < 1 << 30; };
  const ObjectParts parts = model.parts();
  if (!parts.are_sums || parts.initial.size() != 1 || !is_small(parts.initial[0])) return;
  if (!std::ranges::is_sorted(intervals, {}, &Interval::invoked_at)) return;
  until_.emplace_back();
  certain_until_.emplace_back();
  std::vector<PartAccess> accesses;
  for (const Interval& interval : intervals) {
    accesses.clear();
    model.add_accesses(interval.command, accesses);
    if (accesses.size() != 1 || !is_small(accesses[0].added)) {
      until_.clear();
      return;
    }
    const PartAccess& access = accesses[0];
    effects_.push_back({access.seen.has_value(), access.seen.value_or(access.added),
                        begun_by(interval.completed_at)});
    until_.push_back(until_.back());
    until_.back().add(access.added);
    certain_until_.push_back(certain_until_.back());
    if (interval.is_certain()) certain_until_.back().add(access.added);
  }
}

std::size_t ReachableSums::begun_by(std::int64_t moment) const {
  const auto later = std::ranges::upper_bound(intervals_, moment, {}, &Interval::invoked_at);
  return static_cast<std::size_t>(later - intervals_.begin());
}

bool ReachableSums::can_be_reached(std::int64_t sum, std::span<const std::uint32_t> open,
                                   std::int64_t deadline) const {
  // Among the certain operations that have begun, only the open ones are left.
  const Range& begun = certain_until_[begun_by(deadline)];
  Range from{sum - begun.down, sum - begun.up};
  for (const std::uint32_t interval : open) {
    if (!effects_[interval].is_read) from.add(effects_[interval].amount);
  }
  return std::ranges::all_of(open, [&](std::uint32_t interval) {
    const Effect& effect = effects_[interval];
    const Range& all = until_[effect.begun_by_end];
    return !effect.is_read ||
           (from.down + all.down <= effect.amount && effect.amount <= from.up + all.up);
  });
}

std::optional<SumWeights> sum_weights(const AnyModel& model, std::span<const Interval> intervals) {
  const ObjectParts parts = model.parts();
  if (!parts.are_sums || parts.initial.size() < 2) return std::nullopt;
  const auto weighed = [](std::uint64_t part, std::int64_t amount) {
    return (hash_of_words(&part, 1) | 1) * static_cast<std::uint64_t>(amount);
  };
  SumWeights weights;
  for (std::size_t part = 0; part < parts.initial.size(); ++part) {
    weights.initial += weighed(part, parts.initial[part]);
  }
  std::vector<PartAccess> accesses;
  for (const Interval& interval : intervals) {
    accesses.clear();
    model.add_accesses(interval.command, accesses);
    std::uint64_t weight = 0;
    for (const PartAccess& access : accesses) {
      weight += weighed(access.part, access.seen.value_or(access.added));
    }
    weights.of.push_back(weight);
  }
  return weights;
}

std::vector<UnknownGroup> observable_unknown_groups(const AnyModel& model,
                                                    std::span<const Interval> intervals) {
  std::vector<UnknownGroup> groups = group_unknown(intervals);
  // A cas that reports a mismatch may have seen any other value.
  const auto is_mismatch = [&](const Interval& one) {
    return model.excluded(one.command).has_value();
  };
  if (!model.remembers_only_last_write() || std::ranges::any_of(intervals, is_mismatch)) {
    return groups;
  }
  // Dropping an unknown cas may leave what it would have noticed unnoticed: until nothing changes.
  for (std::size_t before = groups.size() + 1; before != groups.size();) {
    before = groups.size();
    std::vector<ModelState> noticed;
    for (const Interval& interval : intervals) {
      if (!interval.is_certain()) continue;
      if (auto state = model.observed(interval.command)) noticed.push_back(*state);
    }
    for (const UnknownGroup& group : groups) {
      if (auto state = model.observed(group.command)) noticed.push_back(*state);
    }
    std::sort(noticed.begin(), noticed.end());
    std::erase_if(groups, [&](const UnknownGroup& group) {
      const auto written = model.written(group.command);
      return written && !std::binary_search(noticed.begin(), noticed.end(), *written);
    });
  }
  return groups;
}

TransferHints::TransferHints(const AnyModel& model, std::span<const Interval> intervals) {
  std::optional<SumWeights> weights = sum_weights(model, intervals);
  if (!weights) return;
  weight_of_ = std::move(weights->of);
  weight_then_.resize(model.initial() + 1);
  weight_then_[model.initial()] = weights->initial;
}

void TransferHints::record_step(ModelState before, ModelState after, std::uint32_t interval) {
  if (after >= weight_then_.size()) weight_then_.resize(after + 1);
  weight_then_[after] = weight_then_[before] + weight_of_[interval];
}

void TransferHints::set_open_transfers(std::span<const std::uint32_t> intervals,
                                       std::size_t certain) {
  open_.assign(intervals.begin(), intervals.end());
  certain_ = certain;
  pairs_.clear();
  for (std::uint32_t i = 0; i < certain; ++i) {
    pairs_.push_back({weight_of_[open_[i]], open_[i], none});
    for (std::uint32_t j = 0; j < i; ++j) {
      pairs_.push_back({weight_of_[open_[i]] + weight_of_[open_[j]], open_[i], open_[j]});
    }
  }
  std::ranges::sort(pairs_, {}, &Pair::sum);
}

std::span<const TransferHints::Pair> TransferHints::pairs_with(std::uint64_t sum) const {
  const auto found = std::ranges::equal_range(pairs_, sum, {}, &Pair::sum);
  return {found.begin(), found.end()};
}

void TransferHints::add_transfer_sets(ModelState state, std::uint32_t read,
                                      std::vector<TransferSet>& ways) const {
  const std::uint64_t missing = weight_of_[read] - weight_then_[state];
  const std::size_t before = ways.size();
  for (const Pair& pair : pairs_with(missing)) {
    ways.push_back({pair.first, pair.second, none, none});
  }
  if (ways.size() > before) return;
  for (std::size_t i = certain_; i < open_.size(); ++i) {
    const std::uint64_t rest = missing - weight_of_[open_[i]];
    if (rest == 0) ways.push_back({open_[i], none, none, none});
    for (const Pair& pair : pairs_with(rest)) {
      ways.push_back({open_[i], pair.first, pair.second, none});
    }
  }
  for (const Pair& one : pairs_) {
    for (const Pair& other : pairs_with(missing - one.sum)) {
      const bool is_first = one.first < other.first;  // each choice once, where it is of four
      const bool are_apart = one.first != other.first && one.first != other.second &&
                             one.second != other.first &&
                             (one.second != other.second || one.second == none);
      if (is_first && are_apart) {
        ways.push_back({one.first, one.second, other.first, other.second});
      }
    }
  }
}

}  // namespace faultrig
