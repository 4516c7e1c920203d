// The suspicion level of the phi accrual failure detector, without I/O. A sampling window holds the
// latest inter-arrival times of heartbeats. Phi is -log10 of the probability that a normally
// distributed gap, with the window's mean and deviation, exceeds the silence so far. So suspecting
// a node at phi = 1 is wrong once in ten times, and at 8 once in a hundred million.
//
// The tail is the logistic approximation of Bowling et al. (2009), as in Akka, without the term
// that vanishes in a long silence, so phi is too low by at most 0.3. It calls no function whose
// last digit differs between machines. Cost: linear in the window.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <deque>

namespace faultrig::accrual {

// All times are milliseconds.
class ArrivalWindow {
 public:
  // The window starts with `expected_gap` as its only sample.
  explicit ArrivalWindow(std::int64_t expected_gap) : gaps_{expected_gap} {}

  // Adds an inter-arrival time, and drops the oldest if there are more than `window`.
  void add_sample(std::int64_t gap, std::size_t window) {
    gaps_.push_back(gap);
    if (gaps_.size() > window) gaps_.pop_front();
  }

  // Returns phi, from 0 to 1000, when the last heartbeat arrived `silence` ago.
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
