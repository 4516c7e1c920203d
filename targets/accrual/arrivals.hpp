// How suspicious a silence is, as rules without I/O. From the last gaps between heartbeats come
// their mean and deviation; phi is the negative decimal logarithm of the chance that a normally
// distributed gap is longer than the silence so far. So 1 is wrong once in ten times, and 8 once
// in a hundred million.
//
// The tail is the logistic approximation of Bowling et al. (2009), as in Akka, without the term
// that vanishes in a long silence: phi is too low by 0.3 at most. It takes no function whose last
// digit differs between machines. Cost: linear in the window.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <deque>

namespace faultrig::accrual {

// All times are milliseconds.
class Arrivals {
 public:
  // Until there are gaps, the expected one stands for them.
  explicit Arrivals(std::int64_t expected_gap) : gaps_{expected_gap} {}

  void learn(std::int64_t gap, std::size_t window) {
    gaps_.push_back(gap);
    if (gaps_.size() > window) gaps_.pop_front();
  }

  double phi(std::int64_t silence, double min_deviation) const {
    const auto count = static_cast<double>(gaps_.size());
    double mean = 0, variance = 0;
    for (const std::int64_t gap : gaps_) mean += static_cast<double>(gap) / count;
    for (const std::int64_t gap : gaps_) {
      variance += (static_cast<double>(gap) - mean) * (static_cast<double>(gap) - mean) / count;
    }
    const double late =
        (static_cast<double>(silence) - mean) / std::max(std::sqrt(variance), min_deviation);
    constexpr double log_of_ten = 2.302585092994046, highest = 1'000;
    return std::clamp(late * (1.5976 + 0.070566 * late * late) / log_of_ten, 0.0, highest);
  }

 private:
  std::deque<std::int64_t> gaps_;
};

}  // namespace faultrig::accrual
