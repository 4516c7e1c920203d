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

  // Puts the saved sets back. Returns false if they could not be saved.
  bool restore() const {
    if (is_saved_) transfer(true);
    return is_saved_;
  }

 private:
  static constexpr long sets = 3, word_size = sizeof(long);

  // Returns the number of bytes needed for a copy of all three sets.
  long size() const { return sets * words_ * word_size; }
  // Returns whether the memory of every descriptor set that the call passes can be read.
  bool are_readable() const {
    for (long set = 1; set <= sets && words_ > 0; ++set) {
      const long address = call_.arguments[set];
      if (address != 0 && !is_readable(address, static_cast<unsigned long>(words_ * word_size))) {
        return false;
      }
    }
    return true;
  }
  // Saves the sets, or with `is_back` restores those of their words that have been cleared.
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

// Repeats a pselect6 call, restoring its descriptor sets each time, until it has a nonzero result
// or `length` has passed on the run's clock. Leaves the remaining time in `length`.
__attribute__((noinline)) long select_until_due(Call& call, int place, std::int64_t& length) {
  const SavedSets sets(call);
  while (true) {
    const long result = repeat_until_due(call, place, 0, length);
    if (result != 0 || length == 0 || !sets.restore()) return result;
  }
}

// Executes a call whose argument `place` is a timeout, for up to `length` on the run's clock, and
// leaves the remaining time in `length`. It repeats a call that returns `timed_out` too early.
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

// Executes poll, epoll_wait or epoll_pwait so that the timeout in argument `place` passes on the
// run's clock. Milliseconds are too coarse for a fast clock, so it then uses ppoll or epoll_pwait2.
__attribute__((noinline)) long wait_milliseconds(const Call& call, int place) {
  std::int64_t length = static_cast<int>(call.arguments[place]) * std::int64_t{1'000'000};
  if (!clock_page.run.is_fast() || length <= 0) return call.make();
  Call precise = call;
  precise.number = call.number == SYS_poll ? SYS_ppoll : epoll_pwait2_call;
  if (call.number != SYS_epoll_pwait) precise.arguments[place + 1] = 0;  // no signal mask
  return wait_for(precise, place, 0, length);
}

// Executes select so that its timeout passes on the run's clock, and writes back the time left.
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

// Executes a futex call so that its timeout, if it has one, passes on the node's clock.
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

// Executes any call, so that its timeout, if it has one, passes by the node's clock.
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
