// Rules out that a user's program fails or passes only because simulations reuse its processes.
//
// A reused process still has the global variables of an earlier node. So the first failed run is
// repeated in new processes, and so is the program's first run that restarts a node. If those agree
// with each other but not with reused ones, their result counts, and no process is reused again.
//
// Cost: one more run for each of these, with a process for each start of a node. If that run
// differs, a few more follow, and at most 16.
#pragma once

#include <atomic>
#include <cstdint>

#include "experiment/simulated_run.hpp"

namespace faultrig {

// Thread-safe.
class ProcessReuseControl {
 public:
  // Like `simulate`. The observers in `extras` see only the first run.
  JudgedRun simulate_checked(const ReadySimulation& simulation, std::uint64_t seed,
                             const SimulationExtras& extras);

 private:
  std::atomic<bool> has_checked_failure_ = false;
};

}  // namespace faultrig
