#include "checkers/linearizability/verify_order.hpp"

#include <algorithm>

namespace faultrig {

std::string linearization_error(std::span<const std::uint32_t> order,
                                std::span<const Interval> intervals, AnyModel& model) {
  std::vector<bool> placed(intervals.size(), false);
  ModelState state = model.initial();
  std::int64_t latest_invocation = -1;
  for (const std::uint32_t number : order) {
    const Interval& interval = intervals[number];
    if (placed[number]) return "an operation stands there twice";
    placed[number] = true;
    if (interval.completed_at < latest_invocation) return "it does not keep real time";
    latest_invocation = std::max(latest_invocation, interval.invoked_at);
    const auto after = model.step(state, interval.command);
    if (!after) return model.refusal(state, interval.command);
    state = *after;
  }
  for (std::size_t i = 0; i < intervals.size(); ++i) {
    if (intervals[i].is_certain() && !placed[i]) return "an operation that happened is missing";
  }
  return "";
}

}  // namespace faultrig
