#include "live/stepped/process_tree.hpp"

#include <algorithm>
#include <utility>

#include "live/stepped/process_children.hpp"

namespace faultrig::live {

std::vector<pid_t> threads_of(pid_t process) {
  return process_ids_in("/proc/" + std::to_string(process) + "/task");
}

std::map<pid_t, ProcessStat> processes_from(const std::vector<pid_t>& roots) {
  if (auto found = processes_by_children(roots)) return *std::move(found);
  const std::map<pid_t, ProcessStat> all = process_stats_in("/proc");
  const auto is_root = [&](pid_t process) { return std::ranges::count(roots, process) != 0; };
  std::map<pid_t, ProcessStat> found;
  for (const auto& [process, line] : all) {
    pid_t above = process;
    for (std::size_t i = 0; i < all.size() && above > 0 && !is_root(above); ++i) {
      const auto at = all.find(above);
      above = at == all.end() ? 0 : at->second.parent;
    }
    if (is_root(above)) found.emplace(process, line);
  }
  return found;
}

}  // namespace faultrig::live
