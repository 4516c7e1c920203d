// Which process started which, from /proc.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <vector>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {

// The process tree of this host, from /proc. Reads a file for every process.

std::vector<pid_t> threads_of(pid_t process);
// These processes and all below them, as far as they can be seen.
std::map<pid_t, ProcessStat> processes_from(const std::vector<pid_t>& roots);

// The children of a process, from the kernel's lists. It reads some files for each process that it
// finds, however many others the machine has: on a busy one a look through all of /proc takes
// seconds, and a simulated run looks often.
//
// Source: proc(5), /proc/PID/task/TID/children. A child may be missing while another one ends.

// As processes_from(). Nothing where the kernel keeps no such lists.
std::optional<std::map<pid_t, ProcessStat>> processes_by_children(const std::vector<pid_t>& roots);

}  // namespace faultrig::live
