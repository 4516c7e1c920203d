#include "live/host/time_limit.hpp"

namespace faultrig {

TimeLimit::TimeLimit(std::chrono::nanoseconds time)
    : watcher_([this, time](const std::stop_token& no_longer) {
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, no_longer, time, [] { return false; });
        if (!no_longer.stop_requested()) time_is_up_.request_stop();
      }) {}

}  // namespace faultrig
