// A deadline for code that may not read a clock: when the time is up, whoever holds the token is
// asked to stop. Costs a thread that sleeps.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <thread>

namespace faultrig {

class TimeLimit {
 public:
  // The time begins now. Once this is destroyed nobody is asked any more.
  explicit TimeLimit(std::chrono::nanoseconds time);

  std::stop_token token() const { return time_is_up_.get_token(); }

 private:
  std::stop_source time_is_up_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  std::jthread watcher_;  // last: it uses the others
};

}  // namespace faultrig
