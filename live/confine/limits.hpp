// The limits of a confined program (harness/plan/wrapped_commands.hpp), and their enforcement.
#pragma once

#include <string>
#include <vector>

namespace faultrig::live {

struct ConfineOptions {
  std::string folder;  // the program's own folder
  bool may_write = false;
  std::vector<std::string> hidden;  // paths that it must not see
  std::string shown;                // one more folder that it may read, such as a compiler's
  std::string group;                // the folder of a cgroup to join; empty for none
  unsigned long processes = 512;
  unsigned long memory_mb = 512;
  unsigned long cpu_s = 900;
  unsigned long disk_mb = 64;
  unsigned user = 65534;    // the user id to run as, if we are root
  bool is_dry_run = false;  // only print how the program would be confined
  std::vector<std::string> command;
};

// Saves the secret token of confinement_error_prefix() and erases it from the environment, so that
// the confined program cannot forge that message. Call it before the first fork.
void hide_confinement_token();
// Prints confinement_error_prefix(), `action` and the reason, and exits with status 125.
[[noreturn]] void fail_confinement(const std::string& action);

// The functions below apply to the calling process and its descendants. They call
// `fail_confinement` if the kernel refuses.
//
// Joins the cgroup in `folder`, which limits their total memory.
void join_group(const std::string& folder);
void set_resource_limits(const ConfineOptions& options);
// Forbids sockets other than local ones between processes, inspecting other processes, changing the
// kernel, and gaining privileges.
void filter_system_calls();

}  // namespace faultrig::live
