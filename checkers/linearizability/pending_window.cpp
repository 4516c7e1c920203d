#include "checkers/linearizability/pending_window.hpp"

#include <algorithm>
#include <vector>

namespace faultrig {

SearchResult search_short_window_first(
    std::span<const Interval> intervals, const SearchLimits& limits,
    const std::function<SearchResult(const SearchLimits&, PendingWindow)>& search) {
  // Measured, not derived.
  constexpr std::size_t min_unknown = 12;
  constexpr std::int64_t default_lengths = 8;  // of certain operations
  constexpr std::uint64_t steps_an_operation = 200;
  std::vector<std::int64_t> lengths;
  for (const Interval& interval : intervals) {
    if (interval.is_certain()) lengths.push_back(interval.completed_at - interval.invoked_at);
  }
  if (lengths.empty() || intervals.size() - lengths.size() < min_unknown) return search(limits, {});
  const auto middle = lengths.begin() + static_cast<std::ptrdiff_t>(lengths.size() / 2);
  std::ranges::nth_element(lengths, middle);
  const std::uint64_t steps = std::min(limits.steps / 4, steps_an_operation * intervals.size());
  SearchResult found = search(limits.after(0, steps), {default_lengths * *middle});
  if (found.end == SearchEnd::linearizable) return found;
  SearchResult result = search(limits.after(found.steps), {});
  result.steps += found.steps;
  return result;
}

}  // namespace faultrig
