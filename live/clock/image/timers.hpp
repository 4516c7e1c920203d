// Timers and socket timeouts, whose times are converted once, when they are set. So a timer does
// not follow a later jump of the wall clock, and keeps its period when a fast clock is slowed down.
#pragma once

#include "live/clock/image/call.hpp"

namespace {

struct TimerSetting {
  timespec interval, value;
};

// Emulates timer_settime and timerfd_settime. We do not know the timer's clock, so we first set it
// far ahead, and the remaining time then reveals what that clock reads.
long set_wall_timer(const Call& call) {
  const long given = call.arguments[2];
  if (!is_readable(given, sizeof(TimerSetting))) return call.make();
  TimerSetting setting = *at<const TimerSetting*>(static_cast<std::uint64_t>(given));
  const bool disarms = setting.value.tv_sec == 0 && setting.value.tv_nsec == 0;
  if (disarms || !is_valid(setting.value) || !is_valid(setting.interval)) return call.make();

  constexpr std::int64_t ten_years = 315'360'000 * second, minute = 60 * second;
  const faultrig::WallClock lie = clock_page.read();
  const std::int64_t now = true_time(CLOCK_REALTIME);
  const TimerSetting far{{0, 0}, in_seconds(now + ten_years)};
  Call probe = call;
  probe.arguments[2] = as_long(&far);
  if (const long result = probe.make(); result != 0) return result;
  TimerSetting left{};
  const long get = call.number == SYS_timer_settime ? SYS_timer_gettime : SYS_timerfd_gettime;
  system_call(get, call.arguments[0], as_long(&left), 0);
  const std::int64_t shows = now + ten_years - in_nanoseconds(left.value);
  if (shows > now - minute && shows < now + minute) {
    const std::int64_t due = lie.when(bounded_time(setting.value), shows);
    setting.value = in_seconds(due > 1 ? due : 1);  // zero would disarm it
  }
  return system_call(call.number, call.arguments[0], call.arguments[1], as_long(&setting), 0);
}

// Converts a duration on the run's clock to real time. `fraction` is the unit of the second field
// in nanoseconds: 1 for a timespec, 1,000 for a timeval. A nonzero time stays nonzero, since zero
// means never.
void to_real_time(timespec& time, std::int64_t fraction) {
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= second / fraction) return;
  const std::int64_t length = bounded_time({time.tv_sec, time.tv_nsec * fraction});
  time = in_seconds(clock_page.run.real_length(length, true_time(CLOCK_MONOTONIC)) + fraction - 1);
  time.tv_nsec /= fraction;
}

// Converts `count` durations at `address` in place, from real time to the run's fast clock. Does
// nothing for a null address or after a slowdown. `fraction` is as for `to_real_time`.
void to_run_time(long address, std::int64_t fraction, int count = 2) {
  if (address == 0 || clock_page.run.slowed_at() != 0) return;
  for (int i = 0; i < count; ++i) {
    timespec& time = memory_at<timespec>(address + i * static_cast<long>(sizeof(timespec)));
    if (time.tv_sec > second / 10) continue;  // years away, and too large to multiply
    time = in_seconds((time.tv_sec * second + time.tv_nsec * fraction) * clock_page.run.speed);
    time.tv_nsec /= fraction;
  }
}

// Emulates timer_settime or timerfd_settime in a fast run, by setting a relative timer for the
// corresponding real time.
long set_fast_timer(Call call) {
  if (!is_readable(call.arguments[2], sizeof(TimerSetting))) return call.make();
  TimerSetting setting = memory_at<const TimerSetting>(call.arguments[2]);
  const bool disarms = setting.value.tv_sec == 0 && setting.value.tv_nsec == 0;
  if ((call.arguments[1] & TIMER_ABSTIME) != 0 && !disarms && is_valid(setting.value)) {
    // We do not know the timer's clock, but no monotonic clock has reached the year 2001.
    const std::int64_t host = true_time(CLOCK_MONOTONIC), deadline = bounded_time(setting.value);
    const std::int64_t wall = clock_page.run.wall_at(host);
    const std::int64_t left = deadline > second * second
                                  ? clock_page.read().when(deadline, wall) - wall
                                  : deadline - monotonic_at(host);
    setting.value = in_seconds(left > 1 ? left : 1);
    call.arguments[1] = 0;
  }
  to_real_time(setting.value, 1);
  to_real_time(setting.interval, 1);
  call.arguments[2] = as_long(&setting);
  const long result = call.make();
  if (result == 0) to_run_time(call.arguments[3], 1);
  return result;
}

// Emulates setitimer in a fast run, converting durations between the run's clock and real time.
long set_interval_timer(Call call) {
  if (!is_readable(call.arguments[1], sizeof(TimerSetting))) return call.make();
  TimerSetting setting = memory_at<const TimerSetting>(call.arguments[1]);
  to_real_time(setting.value, 1'000);
  to_real_time(setting.interval, 1'000);
  call.arguments[1] = as_long(&setting);
  const long result = call.make();
  if (result == 0) to_run_time(call.arguments[2], 1'000);
  return result;
}

// Emulates alarm(2) on the run's fast clock. Returns the seconds left of the previous alarm.
long set_alarm(unsigned seconds) {
  TimerSetting setting{{0, 0}, {seconds, 0}}, old{};
  set_interval_timer({SYS_setitimer, {ITIMER_REAL, as_long(&setting), as_long(&old), 0, 0, 0}});
  return old.value.tv_sec + (old.value.tv_nsec > 0 ? 1 : 0);
}

// Executes a setsockopt call with its timeout converted from the run's fast clock to real time.
long set_socket_timeout(Call call) {
  if (!is_readable(call.arguments[3], sizeof(timespec))) return call.make();
  timespec timeout = memory_at<const timespec>(call.arguments[3]);
  to_real_time(timeout, 1'000);
  call.arguments[3] = as_long(&timeout);
  return call.make();
}

// Executes a getsockopt call, and converts the timeout that it reads to the run's fast clock.
long get_socket_timeout(const Call& call) {
  const long result = call.make();
  if (result == 0 && memory_at<const unsigned>(call.arguments[4]) == sizeof(timeval)) {
    to_run_time(call.arguments[3], 1'000, 1);
  }
  return result;
}

// Executes a call that reads a timer, and converts its durations to the run's fast clock.
long get_timer(const Call& call) {
  const long result = call.make();
  if (result == 0) to_run_time(call.arguments[1], call.number == SYS_getitimer ? 1'000 : 1);
  return result;
}

}  // namespace
