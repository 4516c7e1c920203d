// How much the processes below this one have worked, and how long they had to wait: what a busy
// machine costs them is no time of theirs.
#pragma once

#include <chrono>

namespace faultrig::live {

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
