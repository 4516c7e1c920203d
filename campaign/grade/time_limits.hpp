// Limits on the time that a student's program may take in a simulation, and the nodes that enforce
// them.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "harness/node/simulated_target.hpp"
#include "harness/run/run_record.hpp"
#include "runner/interruption.hpp"
#include "runner/machine/graded_work.hpp"

namespace faultrig {

// When a simulated run of a student's program has taken too much: processor time, or time that it
// slept away. What it waited for a processor is the machine's, so a busy or slow one fails nobody.

// How the reason begins when a run has used up its CPU time.
inline constexpr const char* cpu_limit_reached = "the program worked for more than";

struct TimeLimits {
  std::chrono::milliseconds with_work;
  std::chrono::milliseconds with_sleep;
  std::function<ProgramTime()> processor = time_of_programs;
  std::function<std::chrono::nanoseconds()> clock = machine_time;
};

// `runs_at_once` share the time of the programs.
TimeLimits limits_for_programs(unsigned runs_at_once);

// How much of its time limit a submission has used: its CPU time for each job. On a host that is
// so busy that this passes `max_slowdown` times slower than real time, the wait counts too.
inline constexpr int max_slowdown = 10;
std::chrono::nanoseconds charged_time(std::chrono::nanoseconds real, std::chrono::nanoseconds cpu,
                                      unsigned jobs);

// Begins now. To be asked during the run: why it has to end, or nothing.
std::function<std::string()> limit_on_run(const TimeLimits& limits);

// Students' programs as nodes of a simulation that ends: virtual time stands still while a program
// asks for one step after the other, so it would wait for ever for one that does so without end.

// The same target, but a node that takes 20,000 steps within a millisecond ends, and says why. Both
// live as long as the process.
const SimulatedTarget* guarded_target(const SimulatedTarget* target);

// What such nodes have sent each other in all runs of the calling thread.
std::uint64_t messages_in_this_thread();
// The most bytes that the files of one of them had there, since the last call.
std::uint64_t take_fullest_disk();

// For a run that begins now in the calling thread, to be asked during it: why it has to end, or
// nothing. It ends when its nodes have sent each other more than about so many megabytes of JSON,
// where each message counts as 500 bytes at least. Unlike time, that is the same on every machine.
std::function<Stop()> limit_on_messages(int max_mb);

}  // namespace faultrig
