// Counts the processes in a PID namespace, from its /proc. Cost: two files for each thread.
#pragma once

#include <functional>
#include <string>

namespace faultrig::live {

struct ProcessCounts {
  int alive = 0;  // processes that are neither the init (pid 1) nor dead
  // Live processes whose threads are all stopped or in an uninterruptible wait, after which a
  // pending stop takes effect. The parent of a vfork stays in such a wait while its child is
  // stopped.
  int held = 0;
  int stopped = 0;  // live processes with at least one stopped thread
};

// Counts the live and the stopped processes of a PID namespace, apart from its init. `proc` is a
// descriptor of its /proc. `is_chosen`, if given, filters the processes by PID.
ProcessCounts count_processes(int proc,
                              const std::function<bool(const std::string&)>& is_chosen = nullptr);

}  // namespace faultrig::live
