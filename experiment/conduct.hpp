// One run, from its plan to its record: the same for every backend, the simulation included.
#pragma once

#include <functional>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_observer.hpp"
#include "nemesis/choice.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// What a run acts on; borrowed.
struct RunContext {
  Cluster& cluster;
  Driver& driver;
  const RunFolder* folder = nullptr;  // nullptr: nothing is stored
  DrawLog* chance = nullptr;          // of clients and faults reports there; may turn it
  // What becomes of the schedule of faults; may be empty: it stays as it is.
  std::function<GeneratorPtr(GeneratorPtr)> faults_ahead = {};
};

// What the plan's words mean; borrowed. The workload is used up by the run.
struct Script {
  const FaultChoice& faults;
  Workload& workload;
};

// Puts the parts together, carries the run out and completes the record. What is missing there is
// what only the caller knows: `repeat_with`, `version` and `costs`. The observers join in their
// order. Throws UsageError for a fault that this cluster cannot do though its backend can.
RunRecord conduct(const RunPlan& plan, const TargetManifest& manifest, const Script& script,
                  const RunContext& context, const std::vector<RunObserver*>& observers);

}  // namespace faultrig
