#include "live/stepped/process_tree.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

namespace faultrig::live {

std::vector<pid_t> threads_of(pid_t process) {
  return process_ids_in("/proc/" + std::to_string(process) + "/task");
}

std::map<pid_t, ProcessStat> process_tree_of(const std::vector<pid_t>& roots) {
  if (auto found = process_tree_from_child_lists(roots)) return *std::move(found);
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

std::optional<std::map<pid_t, ProcessStat>> process_tree_from_child_lists(
    const std::vector<pid_t>& roots) {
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
