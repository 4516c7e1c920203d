// Limits on the time, steps and messages of a student's program in a simulation.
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

// The start of the message for a run that has used up its CPU time.
inline constexpr const char* cpu_limit_reached = "the program worked for more than";

// Limits on the time that a run's programs spend computing and sleeping. Waiting for a processor
// does not count, so a busy or slow host fails nobody.
struct TimeLimits {
  std::chrono::milliseconds cpu_limit;
  std::chrono::milliseconds sleep_limit;
  // measures the programs; tests replace it
  std::function<ProgramTime()> processor = cpu_time_of_programs;
  std::function<std::chrono::nanoseconds()> clock = machine_time;
};

// Returns the default limits. CPU time is measured for all programs together, so its limit grows
// with the number of parallel runs.
TimeLimits limits_for_programs(unsigned runs_at_once);

inline constexpr int max_slowdown = 10;
// Returns how much of its time limit a submission has used: its CPU time per job. On a host so busy
// that this advances `max_slowdown` times slower than real time, the waiting counts too.
std::chrono::nanoseconds charged_time(std::chrono::nanoseconds real, std::chrono::nanoseconds cpu,
                                      unsigned jobs);

// Starts timing a run. Poll the result during the run: it returns the limit that was exceeded, or
// an empty string.
std::function<std::string()> limit_on_run(const TimeLimits& limits);

// Wraps a target so that a node exits with an error if it takes 20,000 steps within a virtual
// millisecond. Such a node keeps virtual time from advancing, so the run would never end. The
// target and its wrapper live as long as the process.
const SimulatedTarget* guarded_target(const SimulatedTarget* target);

// Returns how many messages the nodes of a `guarded_target` have exchanged in all runs of the
// calling thread.
std::uint64_t messages_in_this_thread();
// Returns the peak size in bytes of the files of any one `guarded_target` node in the calling
// thread, and resets that peak.
std::uint64_t take_peak_disk_usage();

// Starts counting the traffic of a run in the calling thread. Poll the result during the run: it
// asks to stop once the nodes have exchanged about `max_mb` megabytes of JSON, counting at least
// 500 bytes per message. Unlike a time limit, this is the same on every host.
std::function<Stop()> limit_on_messages(int max_mb);

}  // namespace faultrig
