#include "live/spawn/cpu_usage.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <utility>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

// "WORKED WAITED TURNS", the first two in nanoseconds (Documentation/scheduler/sched-stats.rst).
std::chrono::nanoseconds waited_of(pid_t process, bool and_worked) {
  const std::string threads = "/proc/" + std::to_string(process) + "/task/";
  std::chrono::nanoseconds waited{};
  for (const pid_t thread : process_ids_in(threads)) {
    std::ifstream file(threads + std::to_string(thread) + "/schedstat");
    std::chrono::nanoseconds::rep worked = 0, in_queue = 0;
    if (file >> worked >> in_queue) {
      waited += std::chrono::nanoseconds(in_queue + (and_worked ? worked : 0));
    }
  }
  return waited;
}

}  // namespace

CpuUse CpuWaits::since_last_call() {
  auto before = std::exchange(totals_, {});
  const auto now = std::chrono::steady_clock::now();
  const auto elapsed = now - std::exchange(measured_, now);
  std::chrono::nanoseconds longest{}, used{}, waited{};
  std::int64_t all_turns = 0;
  auto child_ticks_before = std::exchange(child_ticks_, {});
  for (const auto& [process, stat] : process_stats_in("/proc")) {
    // A manifest's short-lived commands may use more than its nodes.
    child_ticks_[process] = stat.ticks_of_children;
    const long long ticks = std::max(0LL, stat.ticks_of_children - child_ticks_before[process]);
    used += std::chrono::milliseconds(ticks * 1000 / ::sysconf(_SC_CLK_TCK));
    const std::filesystem::path threads = "/proc/" + std::to_string(process) + "/task";
    for (const pid_t thread : process_ids_in(threads)) {
      const std::string id = std::to_string(thread);
      std::int64_t running = 0, waiting = 0, turns = 0;
      if (!(std::ifstream(threads / id / "schedstat") >> running >> waiting >> turns)) continue;
      const Times total{std::chrono::nanoseconds(running), std::chrono::nanoseconds(waiting),
                        turns};
      totals_[id] = total;
      used += total.running - before[id].running;
      waited += total.waiting - before[id].waiting;
      all_turns += total.turns - before[id].turns;
      longest = std::max(longest, total.waiting - before[id].waiting);
    }
  }
  return {elapsed, used, longest, waited / std::max<std::int64_t>(all_turns, 1)};
}

std::chrono::nanoseconds CpuWaits::longest(bool sees_only_run) {
  const CpuUse cpu = since_last_call();
  return sees_only_run && cpu.used * 2 >= cpu.elapsed ? std::chrono::nanoseconds() : cpu.max_wait;
}

ProcessorTime descendant_cpu_time() {
  std::map<pid_t, ProcessStat> workers = process_stats_in("/proc");
  const pid_t self = ::getpid();
  const auto is_below = [&](pid_t process) {
    for (std::size_t steps = 0; steps < workers.size() && process > 0; ++steps) {
      const auto at = workers.find(process);
      if (at == workers.end()) return false;
      process = at->second.parent;
      if (process == self) return true;
    }
    return false;
  };
  long long ticks = workers[self].ticks_of_children;
  std::chrono::nanoseconds waited = waited_of(self, true);
  for (const auto& [process, worker] : workers) {
    if (!is_below(process)) continue;
    ticks += worker.ticks + worker.ticks_of_children;
    waited += waited_of(process, false);
  }
  return {std::chrono::milliseconds(ticks * 1000 / ::sysconf(_SC_CLK_TCK)),
          std::chrono::duration_cast<std::chrono::milliseconds>(waited)};
}

}  // namespace faultrig::live
