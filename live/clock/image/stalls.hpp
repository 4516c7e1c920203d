// Holds up the calling thread now and then, as the fault `stall` asks (StallState in
// clock_page.hpp).
#pragma once

#include "live/clock/image/call.hpp"

namespace {

// Puts the calling thread to sleep with the probability that the fault `stall` has set, and counts
// that. Lengths are spread evenly over ten powers of two, since we do not know the width of a race.
__attribute__((noinline)) void maybe_stall() {
  faultrig::live::StallState& stalls = clock_page.stalls;
  const std::int64_t percent = __atomic_load_n(&stalls.percent, __ATOMIC_RELAXED);
  if (percent == 0) return;
  const std::int64_t host = true_time(CLOCK_MONOTONIC);
  // The finalizer of SplitMix64, over the time.
  auto random = static_cast<std::uint64_t>(host);
  random = (random ^ (random >> 30)) * 0xbf58'476d'1ce4'e5b9;
  random = (random ^ (random >> 27)) * 0x94d0'49bb'1331'11eb;
  random ^= random >> 31;
  if (static_cast<std::int64_t>(random % 100) >= percent) return;
  const std::int64_t top =
      __atomic_load_n(&stalls.max_length, __ATOMIC_RELAXED) >> (random >> 16) % 10;
  const std::int64_t length = top - top / 512 * static_cast<std::int64_t>(random >> 56);
  __atomic_fetch_add(&stalls.count, 1, __ATOMIC_RELAXED);
  const timespec real = in_seconds(clock_page.run.real_length(length, host));
  system_call(SYS_nanosleep, as_long(&real), 0, 0);
}

}  // namespace
