#include "targets/accrual/arrivals.hpp"

#include <gtest/gtest.h>

#include <cmath>

namespace faultrig::accrual {
namespace {

// Mean 100, deviation 20: the expected gap has left the window.
ArrivalWindow uneven_gaps() {
  ArrivalWindow arrivals(5'000);
  for (const std::int64_t gap : {80, 120, 80, 120}) arrivals.add_sample(gap, 4);
  return arrivals;
}

TEST(Arrivals, follow_the_tail_of_the_normal_distribution_up_to_three_deviations) {
  for (std::int64_t silence = 0; silence <= 160; silence += 5) {
    const double tail = std::erfc(static_cast<double>(silence - 100) / 20 / std::sqrt(2.0)) / 2;
    EXPECT_NEAR(uneven_gaps().phi(silence, 1), -std::log10(tail), 0.31) << silence;
  }
}

TEST(Arrivals, assume_the_least_deviation_where_gaps_are_more_regular) {
  EXPECT_DOUBLE_EQ(uneven_gaps().phi(100 + 3 * 50, 50), uneven_gaps().phi(100 + 3 * 20, 1));
}

}  // namespace
}  // namespace faultrig::accrual
