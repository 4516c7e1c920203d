// `--check-limit 60s,4GiB`: how much a check may cost, in the units people think in.
//
// For runs seconds are counted as steps of a model, ten million to the second (about what one core
// does), so that a verdict never depends on how fast or how busy the machine is. Where somebody
// waits for `faultrig check`, a clock counts: the search for an order asks it (CheckClock), and all
// other work is left when the time is up (Watchdog).
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "checkers/budget.hpp"
#include "live/host/time_limit.hpp"

namespace faultrig {

// Either part, or both, in any order: 90s, 5m, 500000steps; 512MiB, 4GiB. What is not given stays.
// Throws UsageError.
void apply_check_limit(const std::string& text, CheckBudget& budget);
// The part in bytes; 0 where there is none. Throws UsageError.
std::size_t memory_in_check_limit(const std::string& text);
// That part, or else most of what the machine has to give.
std::size_t memory_for_reading(const std::string& text);

// What keeps this process from the machine's memory, in words: "the 190 MiB that `ulimit -v` leaves
// this process"; empty where nothing does.
std::string memory_limited_outside();

// The time that a limit grants, from now on, but for what was spent before.
class CheckClock {
 public:
  // A limit as above, or nothing. Throws UsageError.
  explicit CheckClock(const std::string& limit, std::chrono::nanoseconds spent = {});
  // Asked to stop when the time is up, while this lives.
  std::stop_token token() const;
  // Without the steps that stand for the time, where the limit names no others.
  CheckBudget applied_to(CheckBudget budget) const;

 private:
  std::unique_ptr<TimeLimit> time_;
  bool counts_steps_ = false;
};

// For work that does not look at the clock, or not often enough: a fiftieth of the limit after the
// time is up it calls `too_late`, on another thread. Without a limit in seconds it does nothing.
class Watchdog {
 public:
  // `too_late` must not throw. The destructor waits for it to return. Throws UsageError.
  Watchdog(const std::string& limit, std::chrono::nanoseconds spent,
           std::function<void()> too_late);

 private:
  std::optional<TimeLimit> time_;
  std::optional<std::stop_callback<std::function<void()>>> call_;
};

}  // namespace faultrig
