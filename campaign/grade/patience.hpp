// When a simulated run of a student's program has taken too much: processor time, or time that it
// slept away. What it waited for a processor is the machine's, so a busy or slow one fails nobody.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "runner/interruption.hpp"
#include "runner/machine/graded_work.hpp"

namespace faultrig {

// How the reason begins when a run has used up its CPU time.
inline constexpr const char* cpu_limit_reached = "the program worked for more than";

struct Patience {
  std::chrono::milliseconds with_work;
  std::chrono::milliseconds with_sleep;
  std::function<ProgramTime()> processor = time_of_programs;
  std::function<std::chrono::nanoseconds()> clock = machine_time;
};

// `runs_at_once` share the time of the programs.
Patience patience_with_programs(unsigned runs_at_once);

// How much of its time limit a submission has used: its CPU time for each job. On a host that is
// so busy that this passes `max_slowdown` times slower than real time, the wait counts too.
inline constexpr int max_slowdown = 10;
std::chrono::nanoseconds charged_time(std::chrono::nanoseconds real, std::chrono::nanoseconds cpu,
                                      unsigned jobs);

// Begins now. To be asked during the run: why it has to end, or nothing.
std::function<std::string()> patience_with_run(const Patience& patience);

}  // namespace faultrig
