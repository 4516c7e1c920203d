// Preempts the threads of the tested programs in a VM, at instructions that the seed determines,
// while the other threads keep running. This produces rare interleavings although there is only one
// CPU.
//
// Idea: the kernel's profiler samples the running thread after every 0.1 ms of a program's CPU
// time. So it picks busy threads, and idle time costs nothing. The thread is stopped as by a
// debugger, for 0.1 to 25 ms, and only one at a time. About once a second the seed also changes the
// CPU's speed, down to a quarter.
//
// Source: perf_event_open(2), ptrace(2). Holding few threads for long follows Burckhardt et al.
// 2010, "A randomized scheduler with probabilistic guarantees of finding bugs".
#pragma once

namespace faultrig::live {

// Enables preemption for all processes that this one starts from now on, until the VM ends. Throws
// EnvironmentError.
void begin_preemption();

}  // namespace faultrig::live
