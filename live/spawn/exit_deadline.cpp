#include "live/spawn/exit_deadline.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <mutex>
#include <stop_token>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds between_signal_checks{100}, time_to_end{2'000};

void enforce_exit(const std::stop_token& done, const std::function<std::string()>& why_stop,
                  int exit_code) {
  std::mutex mutex;
  std::condition_variable_any never_notified;
  std::unique_lock lock(mutex);
  const auto ends_within = [&](std::chrono::milliseconds time) {
    return never_notified.wait_for(lock, done, time, [&] { return done.stop_requested(); });
  };
  while (why_stop().empty()) {
    if (ends_within(between_signal_checks)) return;
  }
  if (ends_within(time_to_end)) return;
  fmt::print(stderr, "faultrig: {}\n", why_stop());
  adopt_orphans();
  kill_all_children();
  ::_exit(exit_code);
}

}  // namespace

ExitDeadline::ExitDeadline(const std::function<std::string()>& why_stop, int exit_code)
    : watcher_(enforce_exit, why_stop, exit_code) {}

}  // namespace faultrig::live
