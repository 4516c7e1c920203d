// The worker process that grades one submission, and saves the result after each item.
//
// A submission may make it hang or run out of memory. `grade_class` then starts another worker,
// which continues after the saved items.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// What one worker process is asked to grade, and within which limits.
struct GradingJob {
  std::string work;  // the submission: a folder or a single file
  std::string file;  // the grade.json that the worker updates, in a folder of its own
  std::chrono::milliseconds time{};      // the time limit for all items together
  bool counts_cpu_time = false;          // whether `time` limits `charged_time` in simulated runs
  unsigned jobs = 1;                     // parallel runs
  std::string control_group;             // the folder of the submission's cgroup; may be empty
  std::vector<std::uint64_t> lab_seeds;  // the lab's own seeds, if --seeds has replaced them
};

// The exit code of a worker that ran out of memory, typically from a flood of messages. It is
// distinct so that it is not mistaken for a problem of the host.
inline constexpr int flooded_worker_exit = 5;

// Grades one submission into `order.file`. It may leave the submission's processes running. Throws
// EnvironmentError.
void grade_submission(const Lab& lab, const GradingJob& order);

}  // namespace faultrig
