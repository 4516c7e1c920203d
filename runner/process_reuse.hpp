// Rules out that a user's program fails only because simulations reuse its processes.
//
// A reused process still has the global variables of an earlier node. So a run that does not pass
// is repeated in new processes. If those agree with each other but not with that run, their result
// counts, and the program's processes are never reused again.
//
// Cost: one or two more runs for each of the first few that do not pass.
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
  // The controls that did not blame the reuse. Unknown runs may be common, so they must not use up
  // the controls for failures.
  std::atomic<int> failure_controls_ = 0, unknown_controls_ = 0;
};

}  // namespace faultrig
