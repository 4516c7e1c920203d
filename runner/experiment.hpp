// Turns a plan into a complete experiment, in two phases (resolve/phases.hpp). First, unset values
// get their defaults. Then anything that cannot be run is rejected with its location in the plan,
// before a folder is created or a process started.
//
// Only resolve_plan probes the environment: it reads the manifest or compose file, surveys remote
// hosts, and finds the system's programs and their version. resolve_variant reuses its findings.
//
// The components of a run receive parsed values, and none parses the plan again.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "experiment/simulated_run.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/backends.hpp"
#include "nemesis/choice.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

struct ProbedTarget;

// A validated plan with everything that is needed to run it.
struct Experiment {
  RunPlan plan;  // with every default filled in and its seed fixed
  TargetManifest manifest;
  WorkloadMaker workload;
  FaultChoice faults;
  live::ReadyBackend machines;                // creates the cluster of a live run
  std::optional<ReadySimulation> simulation;  // set for a simulated run
  std::set<std::string> unasked;              // nodes that get no client requests
  // The command line that runs it, without --seed; empty if it needs a plan file.
  std::string command;
  std::string notice;  // is printed before the first run; may be empty

  std::shared_ptr<const ProbedTarget> probed;  // null unless resolve_plan has made it
};

// A plan that was made from flags gets default faults and the small defaults of a VM. A plan file
// gets neither.
enum class PlanSource { file, flags };

// Loads the target, fills in the defaults and validates the plan. `fresh_seed` is used if the plan
// has no seed. Throws UsageError.
Experiment resolve_plan(RunPlan plan, PlanSource source, std::uint64_t fresh_seed);

// Resolves another plan for the target and backend of `base`, which comes from resolve_plan. It
// starts no program and prints nothing, so a search may use it to try plans out. A plan without a
// seed gets 1. Throws UsageError.
Experiment resolve_variant(RunPlan plan, PlanSource source, const Experiment& base);

}  // namespace faultrig
