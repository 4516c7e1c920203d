// How long a stepped program may compute or sleep before it responds. The limits are far above what
// any program needs.
//
// A program that has hung will probably hang again: after a restart, on the other nodes and with
// the next seed. So its limits shrink, and eventually the run stops trying it. The limit on
// computing is restored for each run, since a step may legitimately take long there. The limit on
// sleeping is not, since no step has a reason to sleep. Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <string>

namespace faultrig::live {

struct TimeoutLimits {
  std::chrono::milliseconds max_sleep, max_cpu_time;
};

class Timeouts {
 public:
  enum class Hang { sleep, computing };

  // Returns the limits for start-up, which may include starting a compiler or a language's VM.
  TimeoutLimits at_start() const {
    return {std::chrono::seconds(has_slept_ ? 3 : 20), std::chrono::seconds(20)};
  }
  // Returns how long one step may sleep and compute. Each limit is lower after a hang of its kind.
  TimeoutLimits for_a_step() const {
    return {has_slept_ ? std::chrono::milliseconds(500) : std::chrono::seconds(10),
            std::chrono::seconds(has_computed_ ? 2 : 10)};
  }
  // Returns whether the program has hung so often that this run should stop trying it.
  bool has_given_up() const { return hangs_in_a_row_ >= max_in_a_row; }

  // Restores the full CPU time limit, and lowers the count of hangs so that the new run gets at
  // least two attempts.
  void begin_run() {
    has_computed_ = false;
    hangs_in_a_row_ = std::min(hangs_in_a_row_.load(), max_in_a_row - min_attempts_per_run);
  }
  // Records a hang and its message. That shortens later limits of this kind, and counts towards
  // `has_given_up`.
  void note_hang(Hang kind, const std::string& what) {
    (kind == Hang::sleep ? has_slept_ : has_computed_) = true;
    ++hangs_in_a_row_;
    const std::lock_guard lock(mutex_);
    last_hang_ = what;
  }
  std::string last_hang() const {
    const std::lock_guard lock(mutex_);
    return last_hang_;
  }
  // Resets the count of consecutive hangs, after a node has stopped without one.
  void note_clean_stop() { hangs_in_a_row_ = 0; }

  static constexpr int max_in_a_row = 6;  // consecutive starts of nodes that ended in a hang

 private:
  static constexpr int min_attempts_per_run = 2;

  std::atomic<bool> has_slept_ = false;
  std::atomic<bool> has_computed_ = false;  // in this run
  std::atomic<int> hangs_in_a_row_ = 0;
  mutable std::mutex mutex_;
  std::string last_hang_;
};

}  // namespace faultrig::live
