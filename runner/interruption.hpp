// Ends work early: on a signal, a spent budget or any other condition.
#pragma once

#include <chrono>
#include <functional>
#include <utility>

#include "harness/run/run_record.hpp"

namespace faultrig {

// Returns the monotonic time, for budgets and durations. It is the same in all processes of the
// host.
inline std::chrono::nanoseconds machine_time() {
  return std::chrono::steady_clock::now().time_since_epoch();
}

// A cancellation token. Work polls it often, and from several threads at once. Once it is
// requested, it stays requested.
class Cancellation {
 public:
  Cancellation() = default;  // is never requested
  explicit Cancellation(std::function<Stop()> poll) : poll_(std::move(poll)) {}

  // Returns why the work should end, or an empty Stop if it may continue.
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

// Turns SIGINT, SIGTERM and SIGHUP into a Cancellation, so that a run can heal its faults before it
// exits. The destructor restores the previous handlers. Only one instance may exist at a time.
class Interruption {
 public:
  Interruption();
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  // Returns a token that the first signal cancels, with a reason such as "interrupted by SIGINT". A
  // second signal ends the process and its sandbox at once.
  Cancellation cancellation() const;
};

}  // namespace faultrig
