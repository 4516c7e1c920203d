// Distinguishes a replica that lags from one whose log output is buffered. A buffered log arrives
// in batches of many lines, never in small ones, and holds back about one batch. A log that has
// only every tenth position hides a few as well, but its steps are regular, unlike those of a node
// that applies entries in batches.
//
// Cost: constant for each line.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <numeric>
#include <optional>

#include "checkers/history/event.hpp"

namespace faultrig {

class PositionBatches {
 public:
  // Records a position from the node's log, and the time at which it was read.
  void take(std::int64_t position, Time now) {
    if (last_line_ && now - *last_line_ > max_gap) {
      smallest_ = smallest();
      current_ = {};
    }
    if (last_line_) current_.advance += std::max(static_cast<double>(position) - position_, 0.0);
    const double step = static_cast<double>(position) - position_;
    if (last_line_ && step > 0) {
      recent_steps_.push_back(static_cast<std::int64_t>(std::min(step, max_step)));
      if (recent_steps_.size() > max_recent_steps) recent_steps_.pop_front();
      max_step_seen_ = std::max(max_step_seen_, step);
      if (now - *last_line_ < max_prompt_gap) ++prompt_steps_;
      min_step_ = min_step_ == 0 ? step : std::min(min_step_, step);
    }
    ++current_.lines;
    position_ = static_cast<double>(position);
    last_line_ = now;
  }

  // Whether the node may have reached the goal without its log showing that.
  bool may_hide(std::int64_t goal) const {
    const Batch batch = smallest();
    const double lag = static_cast<double>(goal) - position_;
    return (batch.lines >= min_lines && lag <= 2 * batch.advance) ||
           (lag < min_step_ && has_regular_steps());
  }

  // Returns the largest jump between logged positions if the node logs them only occasionally, as
  // at startup or once a second. Otherwise returns 0.
  double occasional_step() const {
    return prompt_steps_ < min_lines && max_step_seen_ > 1 ? max_step_seen_ : 0;
  }
  bool has_line_since(Time time) const { return last_line_ > time; }

 private:
  struct Batch {
    std::int64_t lines = 0;
    double advance = 0;
  };
  static constexpr Duration max_gap = std::chrono::milliseconds(20);
  static constexpr Duration max_prompt_gap = std::chrono::milliseconds(200);
  static constexpr std::int64_t min_lines = 5;
  static constexpr std::size_t max_recent_steps = 32;
  static constexpr double max_step = 1e18;

  // Returns whether the recent steps have a common divisor, or most are close to the smallest.
  bool has_regular_steps() const {
    std::int64_t divisor = 0, small = 0;
    for (const std::int64_t step : recent_steps_) {
      divisor = std::gcd(divisor, step);
      small += static_cast<double>(step) < 1.5 * min_step_ ? 1 : 0;
    }
    const std::int64_t steps = std::ssize(recent_steps_);
    return steps >= min_lines && (divisor > 1 || 2 * small > steps);
  }

  // Returns the batch of log lines with the fewest lines so far, including the current one.
  Batch smallest() const {
    return smallest_ && smallest_->lines < current_.lines ? *smallest_ : current_;
  }

  Batch current_ = {0, 0};
  std::optional<Batch> smallest_;  // the smallest of the earlier batches
  std::optional<Time> last_line_;
  double position_ = 0, min_step_ = 0, max_step_seen_ = 0;
  std::int64_t prompt_steps_ = 0;  // how many steps came soon after the previous line
  std::deque<std::int64_t> recent_steps_;
};

}  // namespace faultrig
