#include "live/spawn/orphans.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <vector>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

// They may go on forking while we look, but never more than they are allowed.
constexpr int most_rounds = 10'000;

std::vector<pid_t> own_children() {
  std::vector<pid_t> children;
  for (const auto& [process, stat] : process_stats_in("/proc")) {
    if (stat.parent == ::getpid()) children.push_back(process);
  }
  return children;
}

}  // namespace

void adopt_orphans() { ::prctl(PR_SET_CHILD_SUBREAPER, 1); }

void end_all_children() {
  for (int round = 0; round < most_rounds; ++round) {
    const std::vector<pid_t> children = own_children();
    if (children.empty()) return;
    for (const pid_t child : children) ::kill(child, SIGKILL);
    for (const pid_t child : children) ::waitpid(child, nullptr, 0);
  }
}

}  // namespace faultrig::live
