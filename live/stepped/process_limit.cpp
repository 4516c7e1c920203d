#include "live/stepped/process_limit.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <limits>
#include <map>
#include <vector>

#include "live/stepped/process_tree.hpp"

namespace faultrig::live {
namespace {

constexpr int few_processes = 5;  // of one node

// RLIMIT_NPROC, or as many as there can be when it has none or is gone.
std::size_t most_allowed(pid_t process) {
  std::ifstream limits(fmt::format("/proc/{}/limits", process));
  constexpr std::string_view name = "Max processes";
  for (std::string line; std::getline(limits, line);) {
    if (!line.starts_with(name)) continue;
    const std::size_t soft = std::strtoul(line.c_str() + name.size(), nullptr, 10);
    if (soft > 0) return soft;
  }
  return std::numeric_limits<std::size_t>::max();
}

// The child of ours that it descends from.
pid_t node_of(pid_t process, const std::map<pid_t, ProcessStat>& below) {
  for (auto at = below.find(process); at != below.end() && at->second.parent != ::getpid();) {
    process = at->second.parent;
    at = below.find(process);
  }
  return process;
}

}  // namespace

std::string used_up_processes() {
  const std::map<pid_t, ProcessStat> below = processes_from({::getpid()});
  std::map<std::size_t, std::vector<pid_t>> by_limit;  // those who confine it have another one
  for (const auto& [process, line] : below) by_limit[most_allowed(process)].push_back(process);
  if (by_limit.empty()) return "";  // there is no /proc
  const auto& [most, all] = *by_limit.begin();
  if (all.size() < most - most / 10) return "";
  std::map<pid_t, int> of_nodes;
  int most_of_one = 0;
  for (const pid_t process : all) {
    most_of_one = std::max(most_of_one, ++of_nodes[node_of(process, below)]);
  }
  if (most_of_one < few_processes) return "";
  return fmt::format("it starts processes without end: all nodes together have {}, and may have {}",
                     all.size(), most);
}

}  // namespace faultrig::live
