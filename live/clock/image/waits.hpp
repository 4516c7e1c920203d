// The trapped calls that wait with a timeout, executed so that the timeout passes by the node's
// clock. The kernel still makes each call and decides its result; only the time that it is given
// differs.
#pragma once

#include "live/clock/image/call.hpp"

namespace {

constexpr std::int64_t longest_slice = second / 10;

// Makes a call whose argument number `place` is an absolute deadline on `clock`. A wall clock may
// jump meanwhile, so such a wait is split into slices.
__attribute__((noinline)) long wait_until(Call& call, int place, long clock) {
  Argument argument(call, place);
  if (argument.given() == 0 || !is_readable(argument.given(), sizeof(timespec))) return call.make();
  timespec end = argument.as<timespec>();
  const faultrig::live::RunClock& run = clock_page.run;
  const bool is_wall = is_wall_clock(clock);
  if (!is_valid(end) || !(is_wall || (run.is_fast() && is_monotonic_clock(clock)))) {
    return call.make();
  }
  const std::int64_t deadline = bounded_time(end);
  argument.replace(&end);
  while (true) {
    // Read the setting first, so that it is never applied to a time from before it was made.
    const faultrig::WallClock lie = clock_page.read();
    const std::int64_t kernel_now = true_time(clock);
    const std::int64_t host =
        run.is_fast() && clock != CLOCK_MONOTONIC ? true_time(CLOCK_MONOTONIC) : kernel_now;
    const std::int64_t now = !run.is_fast() ? host
                             : is_wall      ? run.wall_at(host)
                                            : monotonic_at(host);
    const bool is_due = (is_wall ? lie.at(now) : now) >= deadline;
    // Make the call even if the deadline has passed, since it may succeed without waiting.
    end = {0, 1};
    if (!is_due) {
      const std::int64_t next =
          is_wall ? lie.look_again(deadline, now, longest_slice * run.speed) : deadline;
      end =
          in_seconds(kernel_now + (run.is_fast() ? run.real_length(next - now, host) : next - now));
    }
    const long result = call.make();
    const bool slept = result == (call.number == SYS_clock_nanosleep ? 0 : -ETIMEDOUT);
    if (is_due || !slept) return result;
  }
}

// The descriptor sets of a call of pselect6, which the kernel clears when the call times out. They
// are kept in a mapping of their own, since the stack may be too small.
class SavedSets {
 public:
  explicit SavedSets(const Call& call) : call_(call) {
    constexpr long max_descriptors = 1 << 20, bits = 64;
    const long count = static_cast<int>(call.arguments[0]);
    if (count < 0 || count > max_descriptors) return;
    words_ = (count + bits - 1) / bits;
    // Old programs pass the limit of open files, and the kernel reads no more than is open.
    constexpr long words_of_fd_set = 1'024 / bits;
    if (words_ > words_of_fd_set && !are_readable()) words_ = words_of_fd_set;
    if (!are_readable()) return;
    constexpr long read_and_write = 3, private_and_anonymous = 0x22;
    if (words_ > 0)
      copy_ = system_call(SYS_mmap, 0, size(), read_and_write, private_and_anonymous, -1);
    is_saved_ = copy_ >= 0;
    if (is_saved_) transfer(false);
  }
  ~SavedSets() {
    if (copy_ > 0) system_call(SYS_munmap, copy_, size(), 0);
  }
  SavedSets(const SavedSets&) = delete;
  SavedSets& operator=(const SavedSets&) = delete;

  // False if they could not be saved.
  bool restore() const {
    if (is_saved_) transfer(true);
    return is_saved_;
  }

 private:
  static constexpr long sets = 3, word_size = sizeof(long);

  long size() const { return sets * words_ * word_size; }
  bool are_readable() const {
    for (long set = 1; set <= sets && words_ > 0; ++set) {
      const long address = call_.arguments[set];
      if (address != 0 && !is_readable(address, static_cast<unsigned long>(words_ * word_size))) {
        return false;
      }
    }
    return true;
  }
  // Only words that have been cleared are written back.
  void transfer(bool is_back) const {
    for (long set = 0; set < sets; ++set) {
      const long address = call_.arguments[set + 1];
      for (long word = 0; word < words_ && address != 0; ++word) {
        long& own = memory_at<long>(address + word * word_size);
        long& saved = memory_at<long>(copy_ + (set * words_ + word) * word_size);
        if (!is_back) saved = own;
        if (is_back && own == 0 && saved != 0) own = saved;
      }
    }
  }

  const Call& call_;
  long words_ = 0;  // the length of each set
  long copy_ = 0;
  bool is_saved_ = false;
};

// Makes a call whose argument `place` is a relative timespec, for `length` on the run's clock, and
// leaves in `length` what remains of it. The call returns `timed_out` when its time is over. It is
// made again if the clock was slowed down meanwhile, except for pselect6.
long repeat_until_due(Call& call, int place, long timed_out, std::int64_t& length) {
  const faultrig::live::RunClock& run = clock_page.run;
  Argument argument(call, place);
  std::int64_t host = true_time(CLOCK_MONOTONIC);
  const std::int64_t deadline = run.at(host) + length;
  while (true) {
    const timespec real = in_seconds(run.is_fast() ? run.real_length(length, host) : length);
    argument.replace(&real);
    const long result = call.make();
    host = true_time(CLOCK_MONOTONIC);
    length = deadline > run.at(host) ? deadline - run.at(host) : 0;
    if (result != timed_out || length == 0 || call.number == SYS_pselect6) return result;
  }
}

__attribute__((noinline)) long select_until_due(Call& call, int place, std::int64_t& length) {
  const SavedSets sets(call);
  while (true) {
    const long result = repeat_until_due(call, place, 0, length);
    if (result != 0 || length == 0 || !sets.restore()) return result;
  }
}

// Like repeat_until_due, but it also repeats pselect6.
long wait_for(Call& call, int place, long timed_out, std::int64_t& length) {
  // A slowdown is announced 100 ms ahead (slow_down_notice), so it cannot surprise a short wait.
  const faultrig::live::RunClock& run = clock_page.run;
  const bool may_end_early = run.slowed_at() == 0 && length / run.speed > second / 20;
  return call.number == SYS_pselect6 && may_end_early
             ? select_until_due(call, place, length)
             : repeat_until_due(call, place, timed_out, length);
}

// Returns whether the 16 bytes at `address` are writable. The test overwrites them.
bool is_writable(long address) {
  return address != 0 && system_call(SYS_clock_getres, CLOCK_MONOTONIC, address, 0) == 0;
}

// Makes a call whose timeout is a relative timespec. The remaining time is stored at `rest`: after
// an interruption for a sleep, and always for other calls.
__attribute__((noinline)) long wait_relative(Call& call, int place, long timed_out, long rest = 0) {
  const long given = call.arguments[place];
  if (!clock_page.run.is_fast() || given == 0 || !is_readable(given, sizeof(timespec)) ||
      !is_valid(memory_at<const timespec>(given))) {
    return call.make();
  }
  std::int64_t length = bounded_time(memory_at<const timespec>(given));
  if (length == 0) return call.make();
  const long result = wait_for(call, place, timed_out, length);
  const bool sleeps = call.number == SYS_nanosleep || call.number == SYS_clock_nanosleep;
  if ((!sleeps || result == -EINTR) && is_writable(rest)) {
    memory_at<timespec>(rest) = in_seconds(length);
  }
  return result;
}

// poll, epoll_wait and epoll_pwait count milliseconds, which are too coarse for a fast clock. Their
// successors take a timespec in the same place.
__attribute__((noinline)) long wait_milliseconds(const Call& call, int place) {
  std::int64_t length = static_cast<int>(call.arguments[place]) * std::int64_t{1'000'000};
  if (!clock_page.run.is_fast() || length <= 0) return call.make();
  Call precise = call;
  precise.number = call.number == SYS_poll ? SYS_ppoll : epoll_pwait2_call;
  if (call.number != SYS_epoll_pwait) precise.arguments[place + 1] = 0;  // no signal mask
  return wait_for(precise, place, 0, length);
}

__attribute__((noinline)) long wait_in_select(const Call& call) {
  const long given = call.arguments[4];
  if (!clock_page.run.is_fast() || given == 0 || !is_readable(given, sizeof(timeval))) {
    return call.make();
  }
  const timeval timeout = memory_at<const timeval>(given);
  if (timeout.tv_sec < 0 || timeout.tv_usec < 0 || timeout.tv_usec > 1'000 * second)
    return call.make();
  std::int64_t length = bounded_time({timeout.tv_sec, 0}) + timeout.tv_usec * 1'000;
  Call precise = call;
  precise.number = SYS_pselect6;
  precise.arguments[5] = 0;  // no signal mask
  const long result = wait_for(precise, 4, 0, length);
  if (is_writable(given)) memory_at<timeval>(given) = {length / second, length % second / 1'000};
  return result;
}

long wait_on_futex(Call& call) {
  const long operation = call.arguments[1];
  const long clock = (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  switch (operation & 0x7f) {
    case FUTEX_WAIT:
      return wait_relative(call, 3, -ETIMEDOUT);
    case FUTEX_LOCK_PI:
      return wait_until(call, 3, CLOCK_REALTIME);
    case FUTEX_WAIT_BITSET:
    case FUTEX_WAIT_REQUEUE_PI:
    case 13:  // FUTEX_LOCK_PI2
      return wait_until(call, 3, clock);
    default:
      return call.make();
  }
}

// Any call may be passed; one without a timeout is simply made.
long make_with_timeout(Call& call) {
  const long* const arguments = call.arguments;
  switch (call.number) {
    case SYS_futex:
      return wait_on_futex(call);
    case futex_waitv_call:
      return wait_until(call, 3, static_cast<int>(arguments[4]));
    case futex_wait_call:
      return wait_until(call, 4, static_cast<int>(arguments[5]));
    case SYS_mq_timedsend:
    case SYS_mq_timedreceive:
      return wait_until(call, 4, CLOCK_REALTIME);
    case SYS_clock_nanosleep: {
      const long clock = static_cast<int>(arguments[0]);
      if ((arguments[1] & TIMER_ABSTIME) != 0) return wait_until(call, 2, clock);
      if (!is_wall_clock(clock) && !is_monotonic_clock(clock)) return call.make();
      return wait_relative(call, 2, 0, arguments[3]);
    }
    case SYS_nanosleep:
      return wait_relative(call, 0, 0, arguments[1]);
    case SYS_poll:
      return wait_milliseconds(call, 2);
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
      return wait_milliseconds(call, 3);
    case SYS_select:
      return wait_in_select(call);
    case SYS_ppoll:
      return wait_relative(call, 2, 0, arguments[2]);
    case SYS_pselect6:
      return wait_relative(call, 4, 0, arguments[4]);
    case epoll_pwait2_call:
      return wait_relative(call, 3, 0);
    case SYS_io_getevents:
    case SYS_io_pgetevents:
      return wait_relative(call, 4, 0);
    case SYS_rt_sigtimedwait:
      return wait_relative(call, 2, -EAGAIN);
    case SYS_semtimedop:
      return wait_relative(call, 3, -EAGAIN);
    default:
      return call.make();
  }
}

}  // namespace

// Timers and socket timeouts, whose times are converted once, when they are set. So a timer does
// not follow a later jump of the wall clock, and keeps its period when a fast clock is slowed down.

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

// The reverse, for `count` times that the kernel has just written to `address`, which may be null.
void to_run_time(long address, std::int64_t fraction, int count = 2) {
  if (address == 0 || clock_page.run.slowed_at() != 0) return;
  for (int i = 0; i < count; ++i) {
    timespec& time = memory_at<timespec>(address + i * static_cast<long>(sizeof(timespec)));
    if (time.tv_sec > second / 10) continue;  // years away, and too large to multiply
    time = in_seconds((time.tv_sec * second + time.tv_nsec * fraction) * clock_page.run.speed);
    time.tv_nsec /= fraction;
  }
}

// timer_settime and timerfd_settime in a fast run, where every timer becomes a relative one.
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

long set_alarm(unsigned seconds) {
  TimerSetting setting{{0, 0}, {seconds, 0}}, old{};
  set_interval_timer({SYS_setitimer, {ITIMER_REAL, as_long(&setting), as_long(&old), 0, 0, 0}});
  return old.value.tv_sec + (old.value.tv_nsec > 0 ? 1 : 0);
}

long set_socket_timeout(Call call) {
  if (!is_readable(call.arguments[3], sizeof(timespec))) return call.make();
  timespec timeout = memory_at<const timespec>(call.arguments[3]);
  to_real_time(timeout, 1'000);
  call.arguments[3] = as_long(&timeout);
  return call.make();
}

long get_socket_timeout(const Call& call) {
  const long result = call.make();
  if (result == 0 && memory_at<const unsigned>(call.arguments[4]) == sizeof(timeval)) {
    to_run_time(call.arguments[3], 1'000, 1);
  }
  return result;
}

long get_timer(const Call& call) {
  const long result = call.make();
  if (result == 0) to_run_time(call.arguments[1], call.number == SYS_getitimer ? 1'000 : 1);
  return result;
}

}  // namespace

// Holds up the calling thread now and then, as the fault `stall` asks (StallState in
// clock_page.hpp).

namespace {

// Lengths are spread evenly over ten powers of two, since we do not know the width of a race.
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
