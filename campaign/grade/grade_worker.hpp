// The process that grades one student's work, item by item, and writes down each as it is done.
//
// It may run out of memory or hang on what the work does: then whoever grades the class starts
// another one, which goes on with the item after those that are written down.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"

namespace faultrig {

struct WorkerOrder {
  std::string work;                      // what was handed in: a folder, or the one file
  std::string file;                      // the grade.json that it keeps, in a folder of its own
  std::chrono::milliseconds time{};      // until all items have been graded
  bool counts_cpu_time = false;          // against `time`, in simulated runs (charged_time)
  unsigned jobs = 1;                     // runs at a time
  std::string control_group;             // the folder of that in which the work runs; may be empty
  std::vector<std::uint64_t> lab_seeds;  // those that --seeds has replaced; may be empty
};

// With this exit code ends a worker that ran out of memory, as a flood of messages makes it do. So
// nobody takes that for a refusal of the machine.
inline constexpr int flooded_worker_exit = 5;

// Leaves processes of the work behind. Throws EnvironmentError.
void grade_work(const Lab& lab, const WorkerOrder& order);

}  // namespace faultrig
