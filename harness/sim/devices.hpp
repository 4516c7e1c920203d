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

// The two clocks of a simulated node: a monotonic one with its own epoch, and a wall clock. Both
// may drift, but only the wall clock can be offset, strobed or frozen. All arithmetic is on whole
// nanoseconds, so that a run is reproducible on every host.
class Clock {
 public:
  // `epoch`: what the monotonic clock shows at time zero of the run.
  explicit Clock(NodeTime epoch) : monotonic_(epoch) {}

  // Returns what the node's monotonic clock shows at the true time `now`.
  NodeTime monotonic(Time now) const {
    return monotonic_ + Duration(stretched((now - since_).count(), setting_.drift_ppm));
  }
  // Returns what the node's wall clock shows at the true time `now`. The true wall clock shows
  // `wall_epoch` at time zero of the run.
  NodeTime wall(Time now) const { return wall_epoch + now + offset(now); }
  Clocks read(Time now) const { return {monotonic(now), wall(now)}; }
  // How far the wall clock is from the true time.
  std::chrono::nanoseconds offset(Time now) const {
    const WallClock wall{
        since_.count(),          setting_.offset.count(),        setting_.drift_ppm,
        setting_.strobe.count(), setting_.strobe_period.count(), setting_.frozen ? 1 : 0};
    return std::chrono::nanoseconds(wall.at(now.count())) - now;
  }

  // Returns the first true time at which the monotonic clock shows `then` or more.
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
  // Applies a new setting. The wall clock is reset to its offset, as by a time server, which
  // discards the drift so far.
  void set(const ClockSetting& setting, Time now) {
    monotonic_ = monotonic(now);
    since_ = now;
    setting_ = setting;
    // However many faults slow it down, the monotonic clock must keep advancing.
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

// The range from which the duration of a simulated sync is drawn.
struct DiskTiming {
  Duration shortest_sync = std::chrono::microseconds(100);
  Duration longest_sync = std::chrono::microseconds(1'000);
};

// The disk of a simulated node, which tracks which writes are durable. Implemented in disk.cpp.
//
// A write passes through three stages:
// - Submitted: it is buffered in the program, or queued for the kernel.
// - Written: the kernel has it, so it survives a kill but not a power failure.
// - Durable: it was synced, or the kernel has written it back.
//
// A sync makes all earlier writes durable. The delays follow targets/host/disk.hpp, which buffers
// an unsynced write for a second, and Linux, which writes back after a few seconds.
//
// The guarantees of harness/node/node.hpp hold: a `replace` is atomic, an append may be torn, and
// an acknowledged synced write is never lost.
class Disk {
 public:
  Disk(DiskTiming timing, Random random) : timing_(timing), random_(random) {}

  // Queues a write. Returns the time at which it will be durable, or nullopt if it is not synced.
  std::optional<Time> submit(DiskWrite write, Time now);
  // Completes the sync of write `id`, which makes it and all earlier writes durable.
  void sync_done(PersistId id);

  // Simulates a process crash: only the writes that have reached the kernel survive.
  void crash(Time now);
  // Discards all syncs in progress, for a process that is about to crash.
  void lose_syncs(Time now);
  // Simulates a power failure. Writes that are not durable are lost, except for a random number of
  // the oldest ones and a torn prefix of the next.
  PowerLoss lose_power(Time now);
  // Flips random bits in the files. Returns `bits`, or 0 if the disk is empty.
  std::uint64_t flip_bits(std::uint64_t bits);

  // Replaces the whole content of the disk. The node must be down.
  void replace(DiskImage content) {
    pending_.clear();
    durable_ = std::move(content);
  }

  const DiskImage& image() const { return durable_; }  // only what is durable
  void set_rule(const DiskRule& rule) { rule_ = rule; }
  const DiskCounters& counters() const { return counters_; }

 private:
  struct Pending {
    DiskWrite write;
    Time submitted{};
  };
  // Makes the pending writes that are at least `age` old durable.
  void settle(Time now, Duration age);
  void apply(const DiskWrite& write);  // makes the write durable

  DiskTiming timing_;
  Random random_;
  DiskRule rule_;
  DiskCounters counters_;
  DiskImage durable_;
  std::deque<Pending> pending_;  // in the order of submission
  Time busy_until_{};
};

}  // namespace faultrig::sim
