// The simulation settings of a plan, parsed once for any number of seeds.
//
// Its table [sim] is about the world: latency_min_us, latency_max_us, near_clients, reorder,
// sync_min_us, sync_max_us. What it leaves open is as usual, or drawn from the seed when the faults
// are a swarm: where chance decides which faults there are, it decides how the world is without
// them, too. From branch_ms on every chance is that of branch_seed, unless one of them is 0: a run
// that goes another way from there. `branches = ["3250000 us: 7"]` is less: only the fate of
// packets is another from there on. With `order` nothing is left to chance for a few operations
// (order.hpp).
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/plan/plan.hpp"
#include "harness/sim/simulation.hpp"

namespace faultrig::sim {

struct WorldOptions {
  std::optional<Duration> shortest_latency, longest_latency;
  std::optional<bool> reorders;
  bool near_clients = false;
  std::optional<Duration> shortest_sync, longest_sync;
  std::vector<Branch> branches;
  bool is_drawn = false;
};

// Throws UsageError, with its place, for what is wrong in the table, whichever backend runs.
WorldOptions read_world(const RunPlan& plan);

struct SeededSettings {
  SimulationSettings common;  // of every seed
  WorldOptions world;

  SimulationSettings with(std::uint64_t seed) const;
};

// `options`: those of the target, defaults filled in. Throws as read_world.
SeededSettings read_settings(const RunPlan& plan, const std::map<std::string, Value>& options);
// The settings for the plan's own seed, which must be fixed.
SimulationSettings settings_of(const RunPlan& plan, const std::map<std::string, Value>& options);

}  // namespace faultrig::sim
