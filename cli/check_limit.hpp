// `--check-limit 60s,4GiB`: the time and memory that a check may use.
//
// In runs, seconds are converted to model steps at ten million per second, roughly the speed of one
// core, so that a verdict never depends on the host's speed or load. `faultrig check` uses real
// time: the search for a linearization polls CheckClock, and Watchdog ends all other work.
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

// Parses a limit into `budget`. It has a time (90s, 5m, 500000steps), a size (512MiB, 4GiB), or
// both in any order. An omitted part keeps its value. Throws UsageError.
void apply_check_limit(const std::string& text, CheckBudget& budget);
// Returns the memory size in a --check-limit value in bytes, or 0 if it has none. Throws
// UsageError.
std::size_t memory_in_check_limit(const std::string& text);
// Returns how many bytes loading a history may use: the size in the --check-limit value `text`, or
// else 90 % of the host's available memory.
std::size_t memory_for_reading(const std::string& text);

// Describes an external limit on this process's memory, such as "the 190 MiB that `ulimit -v`
// allows this process". Returns an empty string if there is none.
std::string memory_limited_outside();

// The real-time deadline of a check: 95 % of the time limit from construction, less the time
// already `spent`.
class CheckClock {
 public:
  // Sets the deadline to 95 % of the time in `limit`, a --check-limit value such as "60s,4GiB",
  // less `spent`. Without a time there is no deadline. Throws UsageError.
  explicit CheckClock(const std::string& limit, std::chrono::nanoseconds spent = {});
  // Returns a token that requests a stop at the deadline, as long as this object exists.
  std::stop_token token() const;
  // Returns the budget without its step limit if the deadline replaces that. An explicit number of
  // steps is kept.
  CheckBudget applied_to(CheckBudget budget) const;

 private:
  std::unique_ptr<TimeLimit> time_;
  bool counts_steps_ = false;
};

// Calls `too_late` on another thread once the time limit is exceeded by 2 %. It is for work that
// polls the deadline rarely or never. Without a limit in seconds it does nothing.
class Watchdog {
 public:
  // Starts a timer that calls `too_late` on another thread once the time in `limit` is exceeded by
  // 2 %, counting `spent`. `too_late` must not throw, and the destructor waits for it to return.
  // Throws UsageError.
  Watchdog(const std::string& limit, std::chrono::nanoseconds spent,
           std::function<void()> too_late);

 private:
  std::optional<TimeLimit> time_;
  std::optional<std::stop_callback<std::function<void()>>> call_;
};

}  // namespace faultrig
