// Runs submissions that use their own threads, locks and sleeps, which the simulator cannot step.
// Each run is a `faultrig run` in a deterministic VM, and is read back from its run folder.
//
// A VM's execution changes if any byte in it does, including file names and times. So a
// submission's path depends only on its content, and the same function starts both the grading runs
// and the run that reproduces a lost item.
//
// Cost: a few CPU seconds per run, and one boot per submission.
#pragma once

#include <cstdint>
#include <filesystem>
#include <stdexcept>
#include <vector>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/lab.hpp"

namespace faultrig {

// Thrown if this host could not execute a run, which says nothing about the submission.
struct HostCannotRun : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Returns the lab's first and last seeds, `vm_seeds` in all. The last ones are hidden.
std::vector<std::uint64_t> seeds_for_threads(const Lab& lab);

// Converts a simulation's plan into one for real processes. Its latency becomes the mean latency of
// [sim], and the rest of that table is dropped.
RunPlan plan_for_threads(RunPlan plan, bool is_live);

class ThreadedSubmission {
 public:
  // `folder` was prepared by `build_submission`. `lab` is borrowed. Throws EnvironmentError.
  ThreadedSubmission(const Lab& lab, const std::filesystem::path& folder);

  // Returns the item's runners. They may throw `HostCannotRun`, and this object must outlive them.
  ItemRunners runners_for(const LabItem& item) const;

  // Runs one seed and returns the exit code. The run folder goes below `runs`, and the printed text
  // into `output`.
  int run(const LabItem& item, std::uint64_t seed, const std::filesystem::path& runs,
          const std::filesystem::path& output) const;

 private:
  // Writes the seed's plan to a file named after its digest, unless it exists, and returns the
  // path.
  std::filesystem::path plan_file(const LabItem& item, std::uint64_t seed) const;

  const Lab& lab_;
  std::filesystem::path scratch_;  // holds temporary run folders
  // what nodes see: the manifest, the submission and the lab's scripts
  std::filesystem::path node_;
};

}  // namespace faultrig
