// Estimates how running time grows with input size, for the benchmarks that print it.
#pragma once

#include <cmath>
#include <vector>

namespace faultrig {

struct GrowthPoint {
  double length;
  double milliseconds;
};

// Returns the exponent that fits best (1 is linear): the least-squares slope on a log-log plot.
inline double exponent_of(const std::vector<GrowthPoint>& points) {
  double x = 0, y = 0, xx = 0, xy = 0;
  for (const GrowthPoint& point : points) {
    const double a = std::log(point.length), b = std::log(point.milliseconds);
    x += a;
    y += b;
    xx += a * a;
    xy += a * b;
  }
  const auto n = static_cast<double>(points.size());
  return (n * xy - x * y) / (n * xx - x * x);
}

}  // namespace faultrig
