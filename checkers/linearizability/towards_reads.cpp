#include "checkers/linearizability/towards_reads.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/linearizability/sum_weights.hpp"

namespace faultrig {

TowardsReads::TowardsReads(const AnyModel& model, std::span<const Interval> intervals) {
  std::optional<SumWeights> weights = sum_weights(model, intervals);
  if (!weights) return;
  weight_of_ = std::move(weights->of);
  weight_then_.resize(model.initial() + 1);
  weight_then_[model.initial()] = weights->initial;
}

void TowardsReads::note(ModelState before, ModelState after, std::uint32_t interval) {
  if (after >= weight_then_.size()) weight_then_.resize(after + 1);
  weight_then_[after] = weight_then_[before] + weight_of_[interval];
}

void TowardsReads::open(std::span<const std::uint32_t> intervals, std::size_t certain) {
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

std::span<const TowardsReads::Pair> TowardsReads::pairs_with(std::uint64_t sum) const {
  const auto found = std::ranges::equal_range(pairs_, sum, {}, &Pair::sum);
  return {found.begin(), found.end()};
}

void TowardsReads::add_ways(ModelState state, std::uint32_t read, std::vector<Way>& ways) const {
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
