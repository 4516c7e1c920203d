// Small wrappers around the kernel's view of processes: their status in /proc, handles to them, and
// adopting orphans. A process may exit while it is being read, which is never an error.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/descriptor.hpp"

namespace faultrig::live {

// Fields of the `stat` file of a process or thread (proc(5)).
struct ProcessStat {
  std::string name;
  char state = 'X';  // 'X' if it is gone
  pid_t parent = 0;
  long long ticks = 0;                    // the CPU time of all its threads
  long long ticks_of_children = 0;        // that of its reaped children
  std::uint64_t start_time = UINT64_MAX;  // in ticks since boot
};

// Parses the `stat` file in the /proc folder of a process or thread. The state is 'X' if it is
// gone.
ProcessStat process_stat(const std::filesystem::path& process);
// Lists the PIDs in /proc, or the thread ids in the `task` folder of a process.
std::vector<pid_t> process_ids_in(const std::filesystem::path& folder);
std::map<pid_t, ProcessStat> process_stats_in(const std::filesystem::path& folder);
// Reads a process's file in /proc, including NUL bytes. Returns an empty string if the process is
// gone.
std::string text_of_process(const std::filesystem::path& file);

// Opens a pidfd (pidfd_open(2)), which keeps referring to the process even if its PID is reused.
// The result is not open if no process has that PID: it has exited, or the PID is from another
// namespace and names a thread here. Throws EnvironmentError, with `whose` in the message.
Descriptor hold_process(pid_t process, const std::string& whose);

// Makes this process the parent of its orphaned descendants, including future ones. It can then
// kill what an untrusted program leaves behind without a PID namespace.
void adopt_orphans();
// Kills and reaps all children of this process, and their children as it adopts them. Call it only
// when no child is needed any more. Cost: scans /proc.
void kill_all_children();

}  // namespace faultrig::live
