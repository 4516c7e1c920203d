// The trapped calls of a fast run that read a time or store one: clocks that are read without the
// vDSO, and the times of files.
//
// Files keep the host's times, so they stay meaningful after the run. A time since the start of the
// run is converted on its way in and out, and an earlier one is left alone.
#pragma once

#include "live/clock/image/call.hpp"

namespace {

// Returns the current time on one of the node's wall or monotonic clocks.
std::int64_t fast_time(long clock) {
  const faultrig::WallClock setting = clock_page.read();
  const std::int64_t host = true_time(CLOCK_MONOTONIC);
  return is_wall_clock(clock) ? setting.at(clock_page.run.wall_at(host)) : monotonic_at(host);
}

// Emulates clock_gettime, gettimeofday or time with the node's fast clock, unless `caller` is in
// the real vDSO. It makes the real call first, so that the kernel checks the arguments.
long read_clock(const Call& call, std::uint64_t caller) {
  const long result = call.make();
  // On some hosts the real vDSO asks the kernel, and the image then converts its answer.
  if (result < 0 || (caller >= real_functions.start && caller < real_functions.end)) return result;
  const long first = call.arguments[0];
  if (call.number == SYS_clock_gettime) {
    memory_at<timespec>(call.arguments[1]) = in_seconds(fast_time(static_cast<int>(first)));
    return 0;
  }
  const timespec now = in_seconds(fast_time(CLOCK_REALTIME));
  if (call.number == SYS_time) {
    if (first != 0) memory_at<long>(first) = now.tv_sec;
    return now.tv_sec;
  }
  if (first != 0) memory_at<timeval>(first) = {now.tv_sec, now.tv_nsec / 1'000};
  return 0;
}

// Returns whether the time lies in the year after the run's start. A later one is a marker rather
// than a moment, and too large to multiply.
bool is_during_run(const timespec& time) {
  constexpr std::int64_t year = std::int64_t{365} * 86'400;
  const std::int64_t start = clock_page.run.wall_at_start;
  return is_valid(time) && time.tv_sec < start / second + year && in_nanoseconds(time) > start;
}

// Converts a file's time from the host's wall clock to the run's.
timespec shown_file_time(const timespec& stored) {
  const faultrig::live::RunClock& run = clock_page.run;
  if (!is_during_run(stored)) return stored;
  return in_seconds(run.wall_at(in_nanoseconds(stored) - run.wall_at_start + run.started));
}

// Converts a file's time from the run's wall clock to the host's.
timespec stored_file_time(const timespec& shown) {
  const faultrig::live::RunClock& run = clock_page.run;
  if (!is_during_run(shown)) return shown;
  const std::int64_t since_start = in_nanoseconds(shown) - run.wall_at_start;
  return in_seconds(run.wall_at_start + run.real_length(since_start, run.started));
}

// Executes stat, fstat, lstat, newfstatat or statx, and converts the file's timestamps in the
// result to the run's clock.
long read_file_status(const Call& call) {
  const long result = call.make();
  if (result != 0) return result;
  if (call.number != SYS_statx) {
    constexpr long first_time = 72;  // of three in struct stat
    const long status = call.arguments[call.number == SYS_newfstatat ? 2 : 1];
    for (timespec& time : memory_at<timespec[3]>(status + first_time)) time = shown_file_time(time);
    return 0;
  }
  struct Timestamp {
    std::int64_t seconds;
    std::uint32_t nanoseconds, reserved;
  };
  constexpr long first_time = 64;  // of four in struct statx
  for (Timestamp& time : memory_at<Timestamp[4]>(call.arguments[4] + first_time)) {
    const timespec shown = shown_file_time({time.seconds, time.nanoseconds});
    time.seconds = shown.tv_sec;
    time.nanoseconds = static_cast<std::uint32_t>(shown.tv_nsec);
  }
  return 0;
}

// Emulates utimensat, utime, utimes or futimesat, with the times converted from the run's clock to
// the host's. It uses utimensat for all, since the others are too coarse.
long set_file_times(const Call& call) {
  const bool has_folder = call.number == SYS_utimensat || call.number == SYS_futimesat;
  const long given = call.arguments[has_folder ? 2 : 1];
  timespec times[2];
  if (!is_readable(given, call.number == SYS_utime ? 2 * sizeof(long) : sizeof times)) {
    return call.make();
  }
  for (int i = 0; i < 2; ++i) {
    timespec time = call.number == SYS_utime ? timespec{memory_at<const long[2]>(given)[i], 0}
                                             : memory_at<const timespec[2]>(given)[i];
    if (call.number != SYS_utimensat) {
      if (time.tv_nsec < 0 || time.tv_nsec >= 1'000'000) return call.make();
      time.tv_nsec *= 1'000;
    }
    times[i] = stored_file_time(time);  // UTIME_NOW and UTIME_OMIT are not valid times, and stay
  }
  constexpr long current_folder = -100;  // AT_FDCWD
  return system_call(SYS_utimensat, has_folder ? call.arguments[0] : current_folder,
                     call.arguments[has_folder ? 1 : 0], as_long(times),
                     call.number == SYS_utimensat ? call.arguments[3] : 0);
}

}  // namespace
