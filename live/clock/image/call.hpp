// A trapped system call, and the image's helpers for inspecting and changing it.
#pragma once

#include <linux/errno.h>
#include <linux/futex.h>

#include "live/clock/image/kernel.hpp"

namespace {

// These are newer than the headers of Debian 12's C library.
constexpr long epoll_pwait2_call = 441, futex_waitv_call = 449, futex_wait_call = 455;

constexpr long mask_size = sizeof(std::uint64_t);
constexpr std::uint64_t own_signal = 1ull << 30;  // SIGSYS

// A system call's number and arguments, in the layout in which faultrig_go_on stores them.
struct Call {
  long number;
  long arguments[6];
  // Executes the call, and returns its result or a negative errno.
  long make() const {
    return system_call(number, arguments[0], arguments[1], arguments[2], arguments[3], arguments[4],
                       arguments[5]);
  }
};

// Returns whether the memory is readable. Each block, which never crosses a page, is passed to the
// kernel as the timeout of a futex call. That call has no effect, since there is no futex at
// address 1.
bool is_readable(long address, unsigned long size) {
  constexpr unsigned long block = sizeof(timespec);
  const auto start = static_cast<unsigned long>(address);
  if (start < block) return false;  // the kernel would take null for "no timeout"
  for (unsigned long at = start & ~(block - 1); at < start + size; at += block)
    if (system_call(SYS_futex, 1, FUTEX_WAIT_BITSET, 0, static_cast<long>(at), 0, -1) == -EFAULT)
      return false;
  return true;
}

bool is_valid(const timespec& time) {
  return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < second;
}

// Converts to nanoseconds, capped at the year 2160 so that arithmetic cannot overflow.
std::int64_t bounded_time(const timespec& time) {
  constexpr std::int64_t latest = 6 * second;
  return time.tv_sec >= latest ? latest * second : in_nanoseconds(time);
}

// Reads a clock from the kernel, in nanoseconds, unaffected by clock faults and the run's speed.
std::int64_t true_time(long clock) {
  timespec time{};
  system_call(SYS_clock_gettime, clock, as_long(&time), 0);
  return in_nanoseconds(time);
}

// Temporarily replaces an argument of a call. The destructor puts the original back, because the
// program's registers are restored from the Call.
class Argument {
 public:
  Argument(Call& call, int place) : place_(call.arguments[place]), given_(place_) {}
  ~Argument() { place_ = given_; }
  // Returns the value that the program originally passed.
  long given() const { return given_; }
  // Returns the object that the original argument points to.
  template <typename Type>
  const Type& as() const {
    return *at<const Type*>(static_cast<std::uint64_t>(given_));
  }
  // Makes the call's argument point to `with` until this object is destroyed.
  void replace(const volatile void* with) { place_ = as_long(with); }

 private:
  long& place_;
  const long given_;
};

template <typename Type>
Type& memory_at(long address) {
  return *at<Type*>(static_cast<std::uint64_t>(address));
}

bool is_wall_clock(long clock) {
  constexpr unsigned wall = 1u << CLOCK_REALTIME | 1u << CLOCK_REALTIME_COARSE |
                            1u << CLOCK_REALTIME_ALARM | 1u << CLOCK_TAI;
  return clock >= 0 && clock < 32 && (wall >> clock & 1) != 0;
}

bool is_monotonic_clock(long clock) {
  constexpr unsigned monotonic = 1u << CLOCK_MONOTONIC | 1u << CLOCK_MONOTONIC_RAW |
                                 1u << CLOCK_MONOTONIC_COARSE | 1u << CLOCK_BOOTTIME |
                                 1u << CLOCK_BOOTTIME_ALARM;
  return clock >= 0 && clock < 32 && (monotonic >> clock & 1) != 0;
}

// Returns what a node's monotonic clocks show at `host_time` in a fast run.
std::int64_t monotonic_at(std::int64_t host_time) {
  return clock_page.run.at(host_time) + clock_page.since_boot;
}

}  // namespace
