// What /proc says about processes and threads (proc(5)). They may end while they are read, which
// is never an error.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace faultrig::live {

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

}  // namespace faultrig::live
