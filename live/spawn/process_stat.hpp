// Small wrappers around the kernel's view of processes: their status, handles to them, and adopting
// orphans.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/descriptor.hpp"

namespace faultrig::live {

// What /proc says about processes and threads (proc(5)). They may end while they are read, which
// is never an error.

struct ProcessStat {
  std::string name;
  char state = 'X';  // X: gone
  pid_t parent = 0;
  long long ticks = 0;                    // of processor time, of all its threads
  long long ticks_of_children = 0;        // that have ended and were waited for
  std::uint64_t start_time = UINT64_MAX;  // in ticks since boot
};

// `process`: the folder of a process or a thread.
ProcessStat process_stat(const std::filesystem::path& process);
// `folder`: /proc, or the `task` folder of a process.
std::vector<pid_t> process_ids_in(const std::filesystem::path& folder);
std::map<pid_t, ProcessStat> process_stats_in(const std::filesystem::path& folder);
// Any file of a process, with the zeros in it. Empty when it is gone.
std::string text_of_process(const std::filesystem::path& file);

// A handle of a process, which stays true when its number goes to another one: pidfd_open(2).

// Not open where no process has that number: it has ended, or the number is one of another PID
// namespace and names a thread here. Throws EnvironmentError, which names `whose` process it is.
Descriptor hold_process(pid_t process, const std::string& whose);

// Processes whose parents have ended come to this process, once it has asked for them, and can be
// ended: what a stranger's program leaves behind where it has no PID namespace.

// Also those below processes that are started later.
void adopt_orphans();
// Ends and reaps every child of this process, and theirs as they come: for a moment at which it
// needs none of them. Cost: looks through /proc.
void end_all_children();

}  // namespace faultrig::live
