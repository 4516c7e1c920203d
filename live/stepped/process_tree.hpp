// Finds the threads and descendants of a process, from /proc.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <vector>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {

std::vector<pid_t> threads_of(pid_t process);
// Returns these processes and all their visible descendants. It may read a file for every process
// of the host.
std::map<pid_t, ProcessStat> process_tree_of(const std::vector<pid_t>& roots);

// Like process_tree_of(), but uses only the kernel's lists of children, and returns nothing if the
// kernel has none. It reads a few files for each process that it finds, however many others there
// are. That matters because scanning /proc takes seconds on a busy host, and a simulation does it
// often.
// Source: /proc/PID/task/TID/children in proc(5). A child may be missed while another one exits.
std::optional<std::map<pid_t, ProcessStat>> process_tree_from_child_lists(
    const std::vector<pid_t>& roots);

}  // namespace faultrig::live
