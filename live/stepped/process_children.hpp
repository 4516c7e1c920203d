// The children of a process, from the kernel's lists. It reads some files for each process that it
// finds, however many others the machine has: on a busy one a look through all of /proc takes
// seconds, and a simulated run looks often.
//
// Source: proc(5), /proc/PID/task/TID/children. A child may be missing while another one ends.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <vector>

#include "live/stepped/process_tree.hpp"

namespace faultrig::live {

// As processes_from(). Nothing where the kernel keeps no such lists.
std::optional<std::map<pid_t, ProcessStat>> processes_by_children(const std::vector<pid_t>& roots);

}  // namespace faultrig::live
