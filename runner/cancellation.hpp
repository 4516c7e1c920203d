// The one way to ask work to end early: a signal, a spent budget, or any other condition.
//
// Work polls it often and from several threads at once. Once it is requested, it stays requested.
#pragma once

#include <chrono>
#include <functional>
#include <utility>

#include "harness/run/run_record.hpp"

namespace faultrig {

// The clock for budgets and for how long things took. It is the same in all processes of the host.
inline std::chrono::nanoseconds machine_time() {
  return std::chrono::steady_clock::now().time_since_epoch();
}

class Cancellation {
 public:
  Cancellation() = default;  // is never requested
  explicit Cancellation(std::function<Stop()> poll) : poll_(std::move(poll)) {}

  // Empty while the work may go on.
  Stop reason() const { return poll_ ? poll_() : Stop(); }
  bool is_requested() const { return !reason().empty(); }
  bool is_by_signal() const { return reason().cause == StopCause::signal; }

  // A cancellation that is also requested once `budget` has passed from now.
  Cancellation with_budget(std::chrono::nanoseconds budget) const {
    return Cancellation([outer = *this, end = machine_time() + budget] {
      Stop stop = outer.reason();
      if (stop.empty() && machine_time() > end) stop = "the budget ended";
      return stop;
    });
  }

 private:
  std::function<Stop()> poll_;
};

}  // namespace faultrig
