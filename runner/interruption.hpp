// Ends work early: on a signal, a spent budget or any other condition.
#pragma once

#include <chrono>
#include <functional>
#include <utility>

#include "harness/run/run_record.hpp"

namespace faultrig {

// The one way to ask work to end early: a signal, a spent budget, or any other condition.
//
// Work polls it often and from several threads at once. Once it is requested, it stays requested.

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
  bool is_requested() const { return static_cast<bool>(reason()); }
  bool is_by_signal() const { return reason().cause == StopCause::signal; }

  // A cancellation that is also requested once `budget` has passed from now.
  Cancellation with_budget(std::chrono::nanoseconds budget) const {
    return Cancellation([outer = *this, end = machine_time() + budget] {
      Stop stop = outer.reason();
      if (!stop && machine_time() > end) stop = "the budget ended";
      return stop;
    });
  }

 private:
  std::function<Stop()> poll_;
};

// Ctrl-C and TERM as a question a run may ask, so that it heals before it ends.

// Handlers for SIGINT, SIGTERM and SIGHUP from construction on; the old ones come back at the end.
// One instance at a time.
class Interruption {
 public:
  Interruption();
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  // Is requested by the first signal: "interrupted by SIGINT". A second signal ends the process at
  // once, and the sandbox with it.
  Cancellation cancellation() const;
};

}  // namespace faultrig
