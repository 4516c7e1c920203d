// The vDSO that a node's programs find in place of the kernel's: it asks the real one and lies as
// the clock page says. Faults change wall clocks only (REALTIME, its coarse sibling, TAI). In a
// fast run the monotonic clocks follow the run's clock too. Clocks of CPU time always pass.
//
// Freestanding, without relocations: nobody relocates a vDSO. So no call through a table, no
// library, and data only where the linker script (image.lds) puts it.
#include "live/clock/image/kernel.hpp"

#include "live/clock/image/trapped_calls.hpp"

using faultrig::WallClock;

namespace {

int real_clock_gettime(int clock, timespec* time) {
  const std::uint64_t real = real_functions.clock_gettime;
  if (real != 0) return at<int (*)(int, timespec*)>(real)(clock, time);
  return static_cast<int>(system_call(SYS_clock_gettime, clock, as_long(time), 0));
}

// The setting is read first: a time from before it was made would be pushed by it too.
int shown_time(int clock, timespec* time) {
  const WallClock lie = clock_page.read();
  const bool is_fast = clock_page.run.is_fast();
  // The coarse clock lags by a tick or more, which could put it in another phase of a strobe.
  if (clock == CLOCK_REALTIME_COARSE && !lie.is_true()) clock = CLOCK_REALTIME;
  const int result = real_clock_gettime(is_fast ? CLOCK_MONOTONIC : clock, time);
  if ((lie.is_true() && !is_fast) || result != 0) return result;
  const std::int64_t host = in_nanoseconds(*time);
  *time = in_seconds(lie.at(is_fast ? clock_page.run.wall_at(host) : host));
  return 0;
}

int fast_monotonic_time(timespec* time) {
  const int result = real_clock_gettime(CLOCK_MONOTONIC, time);
  if (result == 0) *time = in_seconds(monotonic_at(in_nanoseconds(*time)));
  return result;
}

}  // namespace

extern "C" {

FAULTRIG_EXPORT int __vdso_clock_gettime(int clock, timespec* time) {
  if (is_wall_clock(clock)) return shown_time(clock, time);
  if (clock_page.run.is_fast() && is_monotonic_clock(clock)) return fast_monotonic_time(time);
  return real_clock_gettime(clock, time);
}

FAULTRIG_EXPORT int __vdso_gettimeofday(timeval* time, void* zone) {
  if (zone != nullptr) {
    const std::uint64_t real = real_functions.gettimeofday;
    const int result = real != 0
                           ? at<int (*)(timeval*, void*)>(real)(nullptr, zone)
                           : static_cast<int>(system_call(SYS_gettimeofday, 0, as_long(zone), 0));
    if (result != 0) return result;
  }
  if (time == nullptr) return 0;
  timespec shown;
  const int result = shown_time(CLOCK_REALTIME, &shown);
  if (result != 0) return result;
  time->tv_sec = shown.tv_sec;
  time->tv_usec = shown.tv_nsec / 1'000;
  return 0;
}

FAULTRIG_EXPORT int __vdso_clock_getres(int clock, timespec* resolution) {
  const std::uint64_t real = real_functions.clock_getres;
  if (real != 0) return at<int (*)(int, timespec*)>(real)(clock, resolution);
  return static_cast<int>(system_call(SYS_clock_getres, clock, as_long(resolution), 0));
}

// As the kernel's: of the coarse clock.
FAULTRIG_EXPORT long __vdso_time(long* time) {
  timespec shown;
  const int result = shown_time(CLOCK_REALTIME_COARSE, &shown);
  if (result != 0) return result;
  if (time != nullptr) *time = shown.tv_sec;
  return shown.tv_sec;
}

FAULTRIG_EXPORT long __vdso_getcpu(unsigned* processor, unsigned* node, void* unused) {
  const std::uint64_t real = real_functions.getcpu;
  if (real != 0) return at<long (*)(unsigned*, unsigned*, void*)>(real)(processor, node, unused);
  return system_call(SYS_getcpu, as_long(processor), as_long(node), as_long(unused));
}
}
