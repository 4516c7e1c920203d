// Injects jumps and drift into the kernel's wall clock on a disposable host, such as a VM made for
// the test, and restores the clock afterwards.
//
// The true time is the clock's reading at the first change plus the time that has since passed on
// CLOCK_MONOTONIC_RAW, which cannot be adjusted. Drift is set through the kernel's tick length (in
// steps of 100 ppm) and frequency (the remainder), so it affects the monotonic clock too. The state
// is in a page shared with a watcher process, which restores the clock if the agent dies. A time
// daemon on the host counteracts these faults.
// Source: clock_settime(2), adjtimex(2).
#pragma once

#include <sys/timex.h>

#include <chrono>
#include <cstdint>
#include <ctime>

#include "harness/cluster.hpp"

namespace faultrig::live {

// The system calls that HostClock uses. Those that return an int return 0 or an errno.
class ClockCalls {
 public:
  virtual ~ClockCalls() = default;
  virtual std::chrono::nanoseconds read(clockid_t clock) = 0;
  virtual int set_wall_clock(std::chrono::nanoseconds time) = 0;
  // Reads or changes the clock's rate, as adjtimex(2) does. Returns 0 or an errno.
  virtual int adjust(timex& request) = 0;
};
ClockCalls& kernel_clock_calls();

// What is needed to restore the clock. Two processes share it, so it contains no pointers.
struct ClockState {
  bool is_changed = false;
  std::int64_t wall_at_raw_zero = 0;  // true wall time minus raw monotonic time, nanoseconds
  long tick = 0, frequency = 0;       // the kernel's settings before the first change
};

class HostClock {
 public:
  static constexpr std::int64_t farthest_ppm = 99'000;  // the kernel allows a drift of at most 10 %

  HostClock(ClockState& state, ClockCalls& calls) : state_(state), calls_(calls) {}
  // Sets the kernel's wall clock to the true time plus the setting's offset, and applies its drift.
  // Throws EnvironmentError if the drift is too large or the kernel refuses.
  void set(const ClockSetting& setting);
  // Returns the wall clock's offset from the true time.
  std::chrono::nanoseconds offset();
  // Restores the true time and rate, if they were changed. Never throws.
  void restore();

 private:
  // Returns what the wall clock would show without our faults. Requires a call of `remember`.
  std::chrono::nanoseconds true_time();
  // Saves the clock's original time and rate for `restore`, unless they are saved already.
  void remember();
  ClockState& state_;
  ClockCalls& calls_;
};

}  // namespace faultrig::live
