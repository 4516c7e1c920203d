#include "live/stepped/program_activity.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <utility>

#include "live/stepped/process_tree.hpp"

namespace faultrig::live {
namespace {

bool sleeps(pid_t process) {
  const std::filesystem::path threads =
      std::filesystem::path("/proc") / std::to_string(process) / "task";
  return std::ranges::all_of(threads_of(process), [&](pid_t thread) {
    const char state = process_stat(threads / std::to_string(thread)).state;
    return state == 'S' || state == 'Z' || state == 'X';
  });
}

long long sum_of(const std::map<pid_t, long long>& ticks) {
  long long sum = 0;
  for (const auto& [process, count] : ticks) sum += count;
  return sum;
}

}  // namespace

void ProgramActivity::look(pid_t program, std::chrono::milliseconds since_last) {
  std::map<pid_t, long long> ticks;
  for (const auto& [process, line] : processes_from({program})) {
    ticks.emplace(process, line.ticks + line.ticks_of_children);
  }
  // Less than before when processes have ended for which nobody waited.
  const long long more = has_looked_ ? std::max(0LL, sum_of(ticks) - sum_of(ticks_)) : 0;
  constexpr long long second = 1'000;
  computed_ += std::chrono::milliseconds(more * second / ::sysconf(_SC_CLK_TCK));
  const bool has_slept =
      has_looked_ && !ticks.empty() && ticks == ticks_ &&
      std::ranges::all_of(ticks, [](const auto& process) { return sleeps(process.first); });
  if (has_slept) slept_ += since_last;
  ticks_ = std::move(ticks);
  has_looked_ = true;
}

}  // namespace faultrig::live
