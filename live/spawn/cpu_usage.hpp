// Measures how much CPU time processes got, and how long they waited for it.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "harness/run/run_record.hpp"

namespace faultrig::live {

// Measures whether the host has enough processor time for its threads, by the time that each one
// has spent runnable but not running (Documentation/scheduler/sched-stats.rst of Linux). Inside the
// sandbox of a local run, /proc shows only the run's own threads.
//
// Cost: one small file for each thread.

class CpuWaits {
 public:
  CpuUse since_last_call();
  // The longest time that any one thread has waited since the last call. Zero if the kernel does
  // not count it. If `sees_only_run`, it is also zero when the threads together had half a
  // processor or more: nodes that spin keep each other waiting, and that is not the host's fault.
  std::chrono::nanoseconds longest(bool sees_only_run);

 private:
  struct Times {
    std::chrono::nanoseconds running{}, waiting{};
    std::int64_t turns = 0;
  };
  std::map<std::string, Times> totals_;   // by thread id
  std::map<int, long long> child_ticks_;  // of the children that have ended, by process id
  std::chrono::steady_clock::time_point measured_;
};

// How much the processes below this one have worked, and how long they had to wait: what a busy
// machine costs them is no time of theirs.

struct ProcessorTime {
  // The time of all descendants, in steps of 10 ms. Those that have ended and were waited for are
  // included.
  std::chrono::milliseconds worked{};
  // For a processor, and for the work of this process, which they wait for as well; all threads
  // together. None where the kernel does not count it.
  std::chrono::milliseconds waited{};
};

// What the kernel reaps with a PID namespace is lost, so both can be less than before.
// Cost: reads a file for every process of the machine, and one for every thread of these.
ProcessorTime processor_time_below();

}  // namespace faultrig::live
