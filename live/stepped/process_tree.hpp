// The process tree of this host, from /proc. Reads a file for every process.
#pragma once

#include <sys/types.h>

#include <map>
#include <vector>

#include "live/spawn/process_stat.hpp"

namespace faultrig::live {

std::vector<pid_t> threads_of(pid_t process);
// These processes and all below them, as far as they can be seen.
std::map<pid_t, ProcessStat> processes_from(const std::vector<pid_t>& roots);

}  // namespace faultrig::live
