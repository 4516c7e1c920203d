// The clocks and the disk of a simulated node.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"
#include "harness/random.hpp"
#include "harness/wall_clock.hpp"

namespace faultrig::sim {

// The two clocks of a simulated node: a monotonic one with an epoch of its own, and a wall clock.
// Both may run too fast or too slow; only the wall clock can be set wrong, jump or stand still.
//
// All arithmetic is on whole nanoseconds, so that a run repeats on every machine.

class Clock {
 public:
  // `epoch`: what the monotonic clock shows at time zero of the run.
  explicit Clock(NodeTime epoch) : monotonic_(epoch) {}

  NodeTime monotonic(Time now) const {
    return monotonic_ + Duration(stretched((now - since_).count(), setting_.drift_ppm));
  }
  // The true wall clock shows `wall_epoch` at time zero of the run.
  NodeTime wall(Time now) const { return wall_epoch + now + offset(now); }
  Clocks read(Time now) const { return {monotonic(now), wall(now)}; }
  // How far the wall clock is from the true time.
  std::chrono::nanoseconds offset(Time now) const {
    const WallClock wall{
        since_.count(),          setting_.offset.count(),        setting_.drift_ppm,
        setting_.strobe.count(), setting_.strobe_period.count(), setting_.frozen ? 1 : 0};
    return std::chrono::nanoseconds(wall.at(now.count())) - now;
  }

  // The first instant at which the monotonic clock shows `then` or more.
  Time when(NodeTime then) const {
    const std::int64_t left = (then - monotonic_).count();
    if (left <= 0) return since_;
    if (setting_.drift_ppm == 0) return since_ + Duration(left);
    const std::int64_t rate = million + setting_.drift_ppm;
    // Rounded up; in two parts, so that hours of nanoseconds times a million do not overflow.
    const std::int64_t whole = left / rate * million;
    return since_ + Duration(whole + (left % rate * million + rate - 1) / rate);
  }

  const ClockSetting& setting() const { return setting_; }
  // A time server sets the wall clock right (or wrong) with every call; what drift had added is
  // gone.
  void set(const ClockSetting& setting, Time now) {
    monotonic_ = monotonic(now);
    since_ = now;
    setting_ = setting;
    // However many faults slow a clock down: the monotonic one never stands still or runs back.
    setting_.drift_ppm = std::max(setting_.drift_ppm, slowest);
  }

 private:
  static constexpr std::int64_t million = 1'000'000;
  static constexpr std::int64_t slowest = -990'000;
  static constexpr NodeTime wall_epoch = std::chrono::hours(24 * 365 * 55);

  NodeTime monotonic_;  // at since_
  Time since_{};        // when the setting last changed
  ClockSetting setting_;
};

// The disk of a simulated node: what is safe, and what is only on its way.
//
// A write passes three stages. Submitted: in the program or the kernel's queue. Written: the kernel
// has it; a killed process leaves it, a power failure does not. Durable: synced, or written back by
// the kernel in its own time. A sync makes all that was submitted before it durable. Stages and
// delays are those of targets/host/disk.hpp (an unsynced write waits in the program for a second),
// and Linux's write-back after some seconds.
//
// The promises of harness/node/node.hpp hold: a `replace` is the old content or the new one after
// every crash, an append may be torn, a synced write that was acknowledged is never lost.
// Implemented in disk.cpp.

struct DiskTiming {
  Duration shortest_sync = std::chrono::microseconds(100);
  Duration longest_sync = std::chrono::microseconds(1'000);
};

class Disk {
 public:
  Disk(DiskTiming timing, Random random) : timing_(timing), random_(random) {}

  // When it will be durable; nothing for an unsynced write.
  std::optional<Time> submit(DiskWrite write, Time now);
  // The sync that was to be done now is done.
  void sync_done(PersistId id);

  // The process ends; the kernel goes on.
  void crash(Time now);
  // The process is about to end, and none of the syncs that are under way will be done.
  void lose_syncs(Time now);
  // Everything that was not durable is lost, but for what happened to get there: any number of the
  // oldest writes, and a torn beginning of the next.
  PowerLoss lose_power(Time now);
  std::uint64_t flip_bits(std::uint64_t bits);

  // Another disk, which has that much. Requires that no process uses it.
  void replace(DiskImage content) {
    pending_.clear();
    durable_ = std::move(content);
  }

  const DiskImage& image() const { return durable_; }
  void set_rule(const DiskRule& rule) { rule_ = rule; }
  const DiskCounters& counters() const { return counters_; }

 private:
  struct Pending {
    DiskWrite write;
    Time submitted{};
  };
  void settle(Time now, Duration age);
  void apply(const DiskWrite& write);

  DiskTiming timing_;
  Random random_;
  DiskRule rule_;
  DiskCounters counters_;
  DiskImage durable_;
  std::deque<Pending> pending_;  // in the order of submission
  Time busy_until_{};
};

}  // namespace faultrig::sim
