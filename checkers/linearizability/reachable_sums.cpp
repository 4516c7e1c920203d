#include "checkers/linearizability/reachable_sums.hpp"

#include <algorithm>

namespace faultrig {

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

}  // namespace faultrig
