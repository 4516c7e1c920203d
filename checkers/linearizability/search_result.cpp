#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

std::string_view words_for(SearchEnd end) {
  switch (end) {
    case SearchEnd::linearizable:
    case SearchEnd::impossible:
      return "it was decided";
    case SearchEnd::steps_spent:
      return "the step budget ran out";
    case SearchEnd::memory_spent:
      return "the memory budget ran out";
    case SearchEnd::stopped:
      break;
  }
  return "the time limit was reached";
}

std::vector<Interval> intervals_of(AnyModel& model, std::span<const Operation* const> operations) {
  std::vector<Interval> intervals;
  intervals.reserve(operations.size());
  for (const Operation* operation : operations) {
    if (operation->outcome == Outcome::fail) continue;
    const AnyModel::Command command = model.compile(*operation);
    const bool certain = operation->outcome == Outcome::ok;
    if (!certain && model.is_pure(command)) continue;
    intervals.push_back({command, operation, operation->invoked_at,
                         certain ? operation->completed_at : Operation::never});
  }
  return intervals;
}

std::vector<std::uint32_t> certain_numbers(std::span<const Interval> intervals) {
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    if (intervals[i].is_certain()) numbers.push_back(i);
  }
  return numbers;
}

std::vector<Span> certain_spans(std::span<const Interval> intervals) {
  std::vector<Span> spans;
  for (const Interval& interval : intervals) {
    if (interval.is_certain()) spans.push_back({interval.invoked_at, interval.completed_at});
  }
  return spans;
}

}  // namespace faultrig
