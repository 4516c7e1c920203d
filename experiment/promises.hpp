// Copies the guarantees of a target's manifest into a plan: the time limits for progress and
// convergence, and the consistency model to check. Values that the plan sets itself are kept.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Sets `plan.progress`, unless it is set, to the time within which the manifest guarantees that a
// healthy majority serves a client. Throws UsageError for an unknown option of the target.
void promise_progress(RunPlan& plan, const TargetManifest& manifest);
// Sets `plan.convergence`, unless it is set, to the time within which the manifest guarantees that
// healed nodes agree. Throws UsageError for an unknown option of the target.
void promise_convergence(RunPlan& plan, const TargetManifest& manifest);

// Sets `plan.promise`, the consistency model to check, to the first of the manifest's models that
// checkers/promises.hpp knows, or to "none" if the manifest declares only other guarantees. The
// workload keeps its default checks if:
// - the manifest declares nothing;
// - it declares every property that the workload checks separately;
// - its model does not apply to the workload's operations; or
// - the workload is hard to order (workloads/workload.hpp).
//
// "linearizable" is also passed to a workload that has an option `promise`. Throws UsageError for a
// misspelled model.
void promise_consistency(RunPlan& plan, const TargetManifest& manifest);

// Returns warnings if the workload checks a property that the manifest does not guarantee, or
// checks no responses at all.
std::vector<std::string> promise_warnings(const RunPlan& plan, const Workload& workload,
                                          const TargetManifest& manifest);

// Returns a warning if none of the manifest's workloads checks a model that it declares, or else
// "".
std::string unchecked_consistency(const RunPlan& plan, const TargetManifest& manifest);
// The same for its [convergence].
std::string unchecked_convergence(const RunPlan& plan, const TargetManifest& manifest);

}  // namespace faultrig
