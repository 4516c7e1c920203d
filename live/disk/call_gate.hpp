// Holds a node's file system calls until the node has been killed: syncs when the power is about to
// fail, and every change once a crash point has been reached.
//
// Idea: a process that waits for a FUSE reply cannot die until it gets one, and an error reply
// would be a fault of its own if the process lived to see it. So a held call polls its caller, and
// fails only once that has a fatal signal. If no kill comes in time, the call proceeds normally.
// Cost: a held call reads a file in /proc every millisecond.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>

#include "harness/cluster.hpp"

namespace faultrig::live {

// Thread-safe. The pass functions return false if the caller was killed while it was held; the call
// must then have no further effect.
class CallGate {
 public:
  using IsKilled = std::function<bool()>;

  // Blocks a modifying call if a crash point has been reached. Returns false if the caller was
  // killed while it was blocked.
  bool pass_change(const IsKilled& is_killed);
  // Counts a visit to a crash site, and blocks if the rule selects that site. `operation` is
  // "before rename", "after sync" and so on. Returns false if the caller was killed while it was
  // blocked.
  bool pass_site(std::string_view operation, std::string_view path, const IsKilled& is_killed);
  // Blocks a sync for `delay`, and for as long as the power is failing. Returns false if the caller
  // was killed while it was blocked.
  bool pass_sync(std::chrono::nanoseconds delay, const IsKilled& is_killed);

  // Holds all syncs from now on, and waits a few milliseconds for one, because most systems have
  // unsynced data only during a sync.
  void begin_power_failure();
  void end_power_failure();
  bool is_power_failing();

  // Sets the sites at which to block the node for a kill, and releases calls that are blocked at
  // one.
  void set_crash_points(CrashPointRule rule);
  // Returns the crash site at which the node is blocked, if any, and how often each was visited.
  CrashPointStatus crash_points();

 private:
  using Lock = std::unique_lock<std::mutex>;
  using Clock = std::chrono::steady_clock;
  // Blocks while `is_held` is true. Returns false if the caller is killed meanwhile.
  bool hold(Lock& lock, const std::function<bool()>& is_held, const IsKilled& is_killed);
  // Whether a crash point has been reached and the time to wait for the kill has not run out.
  bool is_stalled() const;

  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_power_failing_ = false;
  int syncs_in_progress_ = 0;
  CrashPointRule rule_;
  CrashPointStatus status_;
  Clock::time_point stalled_until_;
};

// Normalizes a path for the name of a crash site, such as "after rename snapshot-N.tmp", so that
// one statement of the program gives one site however many files it handles.
//
// Decimal and hexadecimal numbers become "N", and the random part of a temporary name becomes "X".
// The root directory, whose path is empty, becomes ".". The result is printable ASCII.
std::string normalize_site_path(std::string_view path);

}  // namespace faultrig::live
