#include "checkers/linearizability/few_elements.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "checkers/linearizability/search.hpp"

namespace faultrig {
namespace {

class FewElements {
 public:
  FewElements(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits)
      : model_(model), intervals_(intervals), limits_(limits) {
    std::map<std::uint32_t, std::vector<std::uint32_t>> by_element;
    for (std::uint32_t i = 0; i < intervals.size(); ++i) {
      if (const auto element = model.element(intervals[i].command)) {
        by_element[*element].push_back(i);
      } else {
        shared_.push_back(i);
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
        if (is_budget_spent()) return std::nullopt;
      }
    }
    return std::nullopt;
  }

 private:
  static constexpr std::uint64_t steps_per_operation = 100;
  // limits the subsets' total size
  static constexpr std::uint64_t max_passes = 10;

  bool is_budget_spent() const {
    return examined_ > max_passes * intervals_.size() || steps_ >= limits_.steps ||
           limits_.stop.stop_requested();
  }

  bool fails(std::initializer_list<std::size_t> elements) {
    if (is_budget_spent()) return false;
    subset_ = shared_;
    for (const std::size_t element : elements) {
      subset_.insert(subset_.end(), elements_[element].begin(), elements_[element].end());
    }
    if (subset_.size() == intervals_.size()) return false;  // not a proper subset
    std::ranges::sort(subset_);
    examined_ += subset_.size();
    std::vector<Interval> kept;
    for (const std::uint32_t number : subset_) kept.push_back(intervals_[number]);
    result_ =
        Search(model_, kept, limits_.after(steps_, steps_per_operation * subset_.size())).run();
    steps_ += result_.steps;
    return result_.end == SearchEnd::impossible;
  }

  Decision violation() {
    result_.steps = steps_;
    result_.order.clear();  // it covers only the subset
    return {std::move(result_), "few values alone", std::move(subset_)};
  }

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  std::vector<std::vector<std::uint32_t>> elements_;  // intervals by element, the rarest first
  std::vector<std::uint32_t> shared_;                 // the intervals that concern no element
  std::vector<std::uint32_t> subset_;
  SearchResult result_;
  std::uint64_t examined_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace

std::optional<Decision> contradiction_of_few_elements(AnyModel& model,
                                                      std::span<const Interval> intervals,
                                                      const SearchLimits& limits) {
  return FewElements(model, intervals, limits).run();
}

}  // namespace faultrig
