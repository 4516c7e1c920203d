// What grading needs from the host: control over students' programs, and VMs for those that have
// threads.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>

namespace faultrig {

// The CPU time that programs have used, and the time that they have waited for a processor. Only
// the difference between two readings is meaningful.
struct ProgramTime {
  std::chrono::milliseconds worked{};
  std::chrono::milliseconds waited{};
};

// Returns the CPU time and CPU wait of all descendants of this process. It may take milliseconds.
ProgramTime cpu_time_of_programs();
// Kills all descendants of this process. It may take milliseconds.
void kill_child_programs();

// Returns a random token of 16 hexadecimal digits.
std::string new_secret();

// Copies a submission into the user's cache, unless one of that `name` is already there, and
// returns the path of the copy. That path and the files' timestamps depend only on `name`, so that
// VM images are reproducible. The caller may also use the copy's parent folder. Throws
// EnvironmentError.
std::filesystem::path cache_submission_for_vm(const std::filesystem::path& folder,
                                              const std::string& name);

// Returns why deterministic VMs cannot start on this host and what to do, or "" if they can.
std::string why_vms_cannot_start();

}  // namespace faultrig
