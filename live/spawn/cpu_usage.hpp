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
  // Returns how much CPU time the threads in /proc have used since the last measurement, and how
  // long they waited for a CPU. It starts a new measurement.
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
  std::map<int, long long> child_ticks_;  // the CPU time of exited children, by parent
  std::chrono::steady_clock::time_point measured_;
};

// The CPU time that this process's descendants have used, and the time that they had to wait. The
// two are separate so that a busy host does not count against them.
struct ProcessorTime {
  // The time of all descendants, in steps of 10 ms. Those that have ended and were waited for are
  // included.
  std::chrono::milliseconds worked{};
  // The time spent waiting for a CPU, summed over all threads, plus this process's own work, for
  // which they wait too. Zero if the kernel does not count it.
  std::chrono::milliseconds waited{};
};

// Returns the totals so far. They can decrease, since the times of processes that the kernel reaps
// with their PID namespace are lost.
// Cost: reads a file for every process of the host, and one for every thread of a descendant.
ProcessorTime descendant_cpu_time();

}  // namespace faultrig::live
