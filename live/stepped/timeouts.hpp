// For how long a program may compute, or sleep, before it answers: far more than any needs.
//
// One that hung will most likely do so again: in the next life of the node, in the other nodes and
// with the next seed. So it gets less from then on, and in the end is not asked at all in this run.
// What one run shows of computing holds for no other run: there a step may honestly take long,
// whereas none has a reason to sleep. Any thread may call.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <mutex>
#include <string>

namespace faultrig::live {

struct TimeoutLimits {
  std::chrono::milliseconds of_sleep, of_computing;
};

class Timeouts {
 public:
  enum class Hang { sleep, computing };

  // A compiler or a virtual machine has to start, perhaps.
  TimeoutLimits at_start() const {
    return {std::chrono::seconds(has_slept_ ? 3 : 20), std::chrono::seconds(20)};
  }
  TimeoutLimits for_a_step() const {
    return {has_slept_ ? std::chrono::milliseconds(500) : std::chrono::seconds(10),
            std::chrono::seconds(has_computed_ ? 2 : 10)};
  }
  bool has_ended() const { return hangs_in_a_row_ >= max_in_a_row; }

  // Every seed gets a chance.
  void begin_run() {
    has_computed_ = false;
    hangs_in_a_row_ = std::min(hangs_in_a_row_.load(), max_in_a_row - chances_of_a_run);
  }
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
  void note_good_end() { hangs_in_a_row_ = 0; }

  static constexpr int max_in_a_row = 6;  // lives of nodes

 private:
  static constexpr int chances_of_a_run = 2;

  std::atomic<bool> has_slept_ = false;
  std::atomic<bool> has_computed_ = false;  // in this run
  std::atomic<int> hangs_in_a_row_ = 0;
  mutable std::mutex mutex_;
  std::string last_hang_;
};

}  // namespace faultrig::live
