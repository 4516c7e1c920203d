// The one clock of a live run, as arithmetic on the host's monotonic clock in nanoseconds. It may
// run several times as fast, until it is slowed down to normal speed.
//
// Nodes read it through the image (image/image.cpp), so this file uses no library.
#pragma once

#include <cstdint>

namespace faultrig::live {

struct RunClock {
  std::int64_t speed = 1;
  std::int64_t started = 0;        // the host's time at which both clocks showed the same
  std::int64_t wall_at_start = 0;  // the wall clock's time then
  std::int64_t slowed = 0;         // the host's time from which the speed is 1; 0: not yet set

  // Returns whether the clock was started faster than real time, even if it has been slowed since.
  bool is_fast() const { return speed > 1; }
  // Returns the host's time from which the clock runs at normal speed, or 0 if none is set.
  std::int64_t slowed_at() const { return __atomic_load_n(&slowed, __ATOMIC_ACQUIRE); }
  // Returns the clock to normal speed from `host_time` on, which must lie far enough ahead that
  // nobody has read the clock at that time yet.
  void slow_down_at(std::int64_t host_time) {
    __atomic_store_n(&slowed, host_time, __ATOMIC_RELEASE);
  }

  // Converts a time on the host's monotonic clock to the run's.
  std::int64_t at(std::int64_t host_time) const {
    const std::int64_t end = slowed_at();
    return host_time + (speed - 1) * ((end != 0 && end < host_time ? end : host_time) - started);
  }
  // Converts a time on the host's monotonic clock to the run's wall clock.
  std::int64_t wall_at(std::int64_t host_time) const {
    return wall_at_start + at(host_time) - started;
  }

  // The real time that passes from `host_time` until this clock has advanced by `length`, rounded
  // up.
  std::int64_t real_length(std::int64_t length, std::int64_t host_time) const {
    const std::int64_t end = slowed_at(), all_fast = (length + speed - 1) / speed;
    if (end == 0 || host_time + all_fast <= end) return all_fast;
    return end <= host_time ? length : length - (speed - 1) * (end - host_time);
  }
};

}  // namespace faultrig::live
