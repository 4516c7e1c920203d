// The ground of a search in simulations: runs that repeat, and go on otherwise from any moment.
#pragma once

#include "campaign/search/search.hpp"
#include "experiment/simulated_run.hpp"

namespace faultrig {

// `ready` is borrowed. `judge` says what counts as a failure; campaigns take `outcome_of`.
SearchGround simulated_ground(const ReadySimulation& ready,
                              std::function<SeedOutcome(const JudgedRun&, std::uint64_t)> judge);

// One run, and the features of its behaviour as hashes.
JudgedRun simulate_and_listen(const ReadySimulation& ready, std::uint64_t seed,
                              std::vector<std::uint32_t>& behaviour);

}  // namespace faultrig
