#include "live/spawn/cpu_waits.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <utility>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {

CpuUse CpuWaits::since_last_call() {
  auto before = std::exchange(totals_, {});
  const auto now = std::chrono::steady_clock::now();
  const auto elapsed = now - std::exchange(measured_, now);
  std::chrono::nanoseconds longest{}, used{}, waited{};
  std::int64_t all_turns = 0;
  for (const pid_t process : process_ids_in("/proc")) {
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

}  // namespace faultrig::live
