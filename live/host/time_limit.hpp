// A deadline for code that may not read a clock: when the time is up, a stop is requested through a
// std::stop_token. Cost: one sleeping thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <thread>

namespace faultrig {

class TimeLimit {
 public:
  // Starts the timer. The destructor cancels it.
  explicit TimeLimit(std::chrono::nanoseconds time);

  std::stop_token token() const { return time_is_up_.get_token(); }

 private:
  std::stop_source time_is_up_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  std::jthread watcher_;  // last: it uses the others
};

}  // namespace faultrig
