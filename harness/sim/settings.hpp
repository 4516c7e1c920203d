// The simulation settings of a plan, parsed once for any number of seeds.
//
// The table [sim] describes the simulated network and disks: latency_min_us, latency_max_us,
// near_clients, reorder, sync_min_us and sync_max_us. Unset keys take their defaults, except in a
// swarm, where the seed chooses them as it chooses the faults.
//
// If branch_ms and branch_seed are both nonzero, all random streams are reseeded at that time.
// `branches = ["3250000 us: 7"]` reseeds only the network. `order` fixes the interleaving of a few
// operations (order.hpp).
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/plan/plan.hpp"
#include "harness/sim/simulation.hpp"

namespace faultrig::sim {

// The network and disk options of [sim]. An optional is empty if the plan does not set it.
struct SimEnvironmentOptions {
  std::optional<Duration> shortest_latency, longest_latency;
  std::optional<bool> reorders;
  bool near_clients = false;
  std::optional<Duration> shortest_sync, longest_sync;
  std::vector<Branch> branches;
  bool is_drawn = false;  // unset values are drawn from the seed instead of taking defaults
};

// Parses [sim]. Throws UsageError with the location of a mistake, whichever backend the plan uses.
SimEnvironmentOptions read_world(const RunPlan& plan);

// A plan's simulation settings, before a seed is chosen.
struct SeededSettings {
  SimulationSettings common;  // the part that is the same for every seed
  SimEnvironmentOptions world;

  // Returns the complete settings for one seed.
  SimulationSettings with(std::uint64_t seed) const;
};

// Parses the plan's simulation settings, for use with any seed. `options` are the target's, with
// defaults filled in. Throws UsageError as `read_world` does.
SeededSettings read_settings(const RunPlan& plan, const std::map<std::string, Value>& options);
// The settings for the plan's own seed, which must be fixed.
SimulationSettings settings_of(const RunPlan& plan, const std::map<std::string, Value>& options);

}  // namespace faultrig::sim
