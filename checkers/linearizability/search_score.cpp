#include "checkers/linearizability/search_score.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>

namespace faultrig {

SearchScore::SearchScore(const AnyModel& model, std::span<const Interval> intervals) {
  std::map<std::tuple<std::string_view, bool, bool>, std::uint8_t> numbers;
  of_.reserve(intervals.size());
  for (const Interval& interval : intervals) {
    const Operation& operation = *interval.operation;
    const auto next = static_cast<std::uint8_t>(std::min<std::size_t>(numbers.size(), 255));
    const auto at = numbers.try_emplace(
        {operation.f, model.is_pure(interval.command), operation.output.is_nil()}, next);
    of_.push_back(at.first->second);
  }
  fit_counts_.resize(256);
}

}  // namespace faultrig
