// Inside a machine: threads of the tested programs are stopped in the middle of what they do, at
// instructions that the seed decides, while all others go on. So rare orders of threads come up,
// though there is one processor.
//
// Idea: the kernel's profiler counts the time for which each program has run, and names the thread
// that is at work whenever a tenth of a millisecond is full. So a busy thread is met, and waiting
// costs nothing. The thread is held as a debugger would hold it, for 0.1 to 25 ms and one at a
// time. About every second the seed also gives the processor another speed, down to a quarter.
//
// Source: perf_event_open(2), ptrace(2). Holding few threads for long follows Burckhardt et al.
// 2010, "A randomized scheduler with probabilistic guarantees of finding bugs".
#pragma once

namespace faultrig::live {

// For all that this process starts from now on, until the machine ends. Throws EnvironmentError.
void begin_preemption();

}  // namespace faultrig::live
