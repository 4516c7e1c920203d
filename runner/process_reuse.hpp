// Rules out that a user's program fails only because simulations reuse its processes.
//
// A reused process still has the global variables of an earlier node. So the first failed run is
// repeated in new processes. If those agree with each other but not with that run, their result
// counts, and the program's processes are never reused again.
//
// Cost: one or two more runs in all, with a process for each start of a node.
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
  std::atomic<bool> has_cleared_reuse_ = false;  // a control has not blamed it
};

}  // namespace faultrig
