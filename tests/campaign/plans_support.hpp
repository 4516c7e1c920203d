// Plans and manifests for tests of campaigns: the bundled target, short runs.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "campaign/seeds.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

TargetManifest raft_kv_manifest();
// Returns a plan for three nodes and two seconds. `run` is added to [run], and `rest` is appended.
RunPlan simulated_plan(const std::string& run = "", const std::string& rest = "");
// Returns the error message and hint for the plan, or an empty string if it is accepted.
std::string refusal(const RunPlan& plan, const TargetManifest& manifest);

struct SimulatedSeeds {
  Tally tally;
  std::vector<RunResult> results;  // one for each counted seed, ascending
};
SimulatedSeeds simulate_seeds(const RunPlan& plan, SeedRange seeds,
                              const CampaignOptions& options = {2}, bool stops_at_failure = false);

// For a plan of raft_kv.
std::unique_ptr<Runner> simulation_runner(const RunPlan& plan);

}  // namespace faultrig
