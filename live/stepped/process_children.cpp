#include "live/stepped/process_children.hpp"

#include <unistd.h>

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <string>

namespace faultrig::live {

std::optional<std::map<pid_t, ProcessStat>> processes_by_children(const std::vector<pid_t>& roots) {
  static const bool are_listed = ::access("/proc/thread-self/children", R_OK) == 0;
  if (!are_listed) return std::nullopt;
  std::map<pid_t, ProcessStat> found;
  std::vector<pid_t> open = roots;
  for (std::size_t i = 0; i < open.size(); ++i) {
    const std::filesystem::path process = std::filesystem::path("/proc") / std::to_string(open[i]);
    const ProcessStat line = process_stat(process);
    if (line.state == 'X' || !found.emplace(open[i], line).second) continue;
    for (const pid_t thread : threads_of(open[i])) {
      std::ifstream children(process / "task" / std::to_string(thread) / "children");
      for (pid_t child = 0; children >> child;) open.push_back(child);
    }
  }
  return found;
}

}  // namespace faultrig::live
