// Work with threads, locks and sleeps of its own, which no simulation can step. Each of its runs is
// a `faultrig run` in a deterministic VM, and is read back from its run folder.
//
// A machine takes another course when any byte in it is another one, names and times of files
// included. So the work is kept in a place that depends on its content alone, and one function
// starts the runs that grade and the run that shows a lost item.
//
// Cost: some seconds of processor time a run, and a boot for each work.
#pragma once

#include <cstdint>
#include <filesystem>
#include <stdexcept>
#include <vector>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/lab.hpp"

namespace faultrig {

// A run that this computer could not execute: nothing is known of the work.
struct RunRefused : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The lab's first and last seeds, `machine_seeds` in all. The last ones are hidden.
std::vector<std::uint64_t> seeds_for_threads(const Lab& lab);

// The plan of a simulation as a live run can follow it: its latency becomes the mean of that in
// [sim], and nothing else of that table is left.
RunPlan plan_for_threads(RunPlan plan, bool is_live);

class ThreadedWork {
 public:
  // `folder`: what take_in has filled. `lab` is borrowed. Throws EnvironmentError.
  ThreadedWork(const Lab& lab, const std::filesystem::path& folder);

  // Its runs throw RunRefused, and need this object.
  ReadyItem ready(const LabItem& item) const;

  // Leaves a run folder below `runs` and what was printed in `output`; returns the exit code.
  int run(const LabItem& item, std::uint64_t seed, const std::filesystem::path& runs,
          const std::filesystem::path& output) const;

 private:
  std::filesystem::path plan_file(const LabItem& item, std::uint64_t seed) const;

  const Lab& lab_;
  std::filesystem::path scratch_;  // of run folders that nobody keeps
  std::filesystem::path node_;     // what nodes see: manifest, work and the lab's scripts
};

}  // namespace faultrig
