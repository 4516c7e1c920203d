#include "live/spawn/processor_time.hpp"

#include <unistd.h>

#include <fstream>
#include <map>
#include <string>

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

ProcessorTime processor_time_below() {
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
