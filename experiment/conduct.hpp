// Assembles one run from its plan and executes it, in the same way on every backend.
#pragma once

#include <functional>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_observer.hpp"
#include "nemesis/choice.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// What the backend provides for a run. Everything that it refers to must outlive the run.
struct RunContext {
  Cluster& cluster;
  Driver& driver;
  const RunFolder* folder = nullptr;  // null if nothing is stored
  // Sees every random draw of the clients and the nemesis, and may replace its value. May be null.
  DrawLog* draw_log = nullptr;
  // If set, wraps the generator of faults, so that a branch can replace it during the run.
  std::function<GeneratorPtr(GeneratorPtr)> wrap_faults = {};
};

// The faults and the workload that a plan names, already parsed. The run consumes the workload's
// generators.
struct RunScenario {
  const FaultChoice& faults;
  Workload& workload;
};

// Builds the generators, the nemesis and the standard observers, runs the plan, and returns its
// record. The caller fills in `repeat_with`, `version` and `costs`. `extra_observers` are called in
// the given order. Throws UsageError for a fault that the backend supports but this cluster does
// not.
RunRecord conduct(const RunPlan& plan, const TargetManifest& manifest, const RunScenario& script,
                  const RunContext& context, const std::vector<RunObserver*>& extra_observers);

}  // namespace faultrig
