// The run's clock (run_clock.hpp) for the control process, which keeps the host's own clocks.
#pragma once

#include <chrono>

#include "live/clock/run_clock.hpp"

namespace faultrig::live {

inline std::int64_t host_nanoseconds() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

inline RunClock start_run_clock(int speed) {
  // In whole microseconds, so that more file times survive their conversion (image/readings.hpp).
  const std::chrono::nanoseconds wall = std::chrono::floor<std::chrono::microseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  return {speed, host_nanoseconds(), wall.count()};
}

// Returns the current time on the run's clock, from an arbitrary origin.
inline std::chrono::nanoseconds run_time(const RunClock& clock) {
  return std::chrono::nanoseconds(clock.at(host_nanoseconds()));
}

// How long to wait from now for `length` to pass on the run's clock.
inline std::chrono::nanoseconds real_time(const RunClock& clock, std::chrono::nanoseconds length) {
  if (!clock.is_fast()) return length;
  return std::chrono::nanoseconds(clock.real_length(length.count(), host_nanoseconds()));
}

}  // namespace faultrig::live
