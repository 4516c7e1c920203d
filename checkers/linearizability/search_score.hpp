// The heuristic that scores a search's configurations, so that it tries the promising ones first.
//
// Prefixes of different lengths are compared as a sequential decoder compares paths (Fano 1963, "A
// heuristic discussion of probabilistic decoding"; Jelinek 1969, "Fast sequential decoding
// algorithm using a stack"). A response that the model accepts is evidence for the prefix, worth
// -log2 of the rate at which such responses are accepted. Placing an operation before it is due
// costs log2 of the number of choices. So the search prefers short paths to the responses that are
// due, and leaves a prefix that has explained nothing for a long time.
//
// The rates are counted during the search, by operation name. They affect only the order in which
// configurations are tried. Cost: negligible.
#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

class SearchScore {
 public:
  static constexpr std::int32_t bit = 16;  // scores are in sixteenths of a bit

  SearchScore(const AnyModel& model, std::span<const Interval> intervals);

  // Records that an operation was tried in some state, and whether the model accepted it.
  void record_attempt(std::uint32_t interval, bool fits) {
    FitCounts& sort = fit_counts_[of_[interval]];
    ++sort.tried;
    sort.fitted += fits ? 1 : 0;
  }
  // Returns the score for placing this operation: the more rarely its kind fits, the higher.
  std::int32_t reward_for(std::uint32_t interval) const {
    const FitCounts& sort = fit_counts_[of_[interval]];
    return logarithm(sort.tried) - logarithm(sort.fitted);
  }
  // Returns log2 of a positive number in sixteenths, interpolated linearly between powers of two.
  static std::int32_t logarithm(std::uint64_t number) {
    const auto power = static_cast<std::int32_t>(std::bit_width(number)) - 1;
    const std::uint64_t rest = number - (std::uint64_t{1} << power);
    return power * bit + static_cast<std::int32_t>(rest * bit >> power);
  }

 private:
  // The counts for operations that agree in their name, in being pure, and in returning nil.
  struct FitCounts {
    std::uint64_t tried = 4;
    std::uint64_t fitted = 2;
  };
  std::vector<std::uint8_t> of_;  // each interval's index in `fit_counts_`
  std::vector<FitCounts> fit_counts_;
};

}  // namespace faultrig
