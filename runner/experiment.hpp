// From a plan to a complete experiment, in two phases: what the plan leaves open is filled in
// (resolve/defaults), and whatever cannot be run is refused with its location in the plan
// (resolve/refusals), before a folder is made or a process started.
//
// Only resolve_plan probes the environment: it reads the manifest or compose file, surveys remote
// hosts, and finds the system's programs and their version. resolve_variant reuses its findings.
//
// The parts of the run are handed values: none reads a word of the plan again.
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

struct Experiment {
  RunPlan plan;  // with every default filled in and its seed fixed
  TargetManifest manifest;
  WorkloadMaker workload;
  FaultChoice faults;
  live::ReadyBackend machines;                // of a live run
  std::optional<ReadySimulation> simulation;  // of a simulated one
  std::set<std::string> unasked;              // nodes that no client asks
  std::string command;  // that runs it, without --seed; empty if only its plan does
  std::string notice;   // for the user, before the first run

  std::shared_ptr<const ProbedTarget> probed;  // null unless resolve_plan has made it
};

// A plan that was made from flags gets default faults and the small defaults of a VM. A plan file
// gets neither.
enum class PlanSource { file, flags };

// `fresh_seed` is used if the plan has no seed. Throws UsageError.
Experiment resolve_plan(RunPlan plan, PlanSource source, std::uint64_t fresh_seed);

// Resolves another plan for the target and backend of `base`, which comes from resolve_plan. It
// starts no program and prints nothing, so a search may use it to try plans out. A plan without a
// seed gets 1. Throws UsageError.
Experiment resolve_variant(RunPlan plan, PlanSource source, const Experiment& base);

}  // namespace faultrig
