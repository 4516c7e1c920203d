// What a target's manifest promises, as a plan says it: how soon somebody is served, how soon all
// nodes agree, and what the history is checked against. What the plan says itself stays.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Both throw UsageError for an option that the manifest does not have.
void promise_progress(RunPlan& plan, const TargetManifest& manifest);
void promise_convergence(RunPlan& plan, const TargetManifest& manifest);

// The manifest's first word that is one of checkers/promises.hpp. A target that promises only other
// things is held to those ("none"); one that says nothing is held to what the workload is usually
// held to, and so is one whose promises contain all that a workload checks piece by piece, or whose
// promise does not speak of what the workload does, and a workload that is hard to order
// (workloads/workload.hpp). Where that has an option `promise`, "linearizable" is passed on to it.
// Throws UsageError for a promise that is misspelt.
void promise_consistency(RunPlan& plan, const TargetManifest& manifest);

// What the plan's workload checks though the manifest does not promise it, or that it checks no
// answer at all, in sentences for the run's record.
std::vector<std::string> promise_warnings(const RunPlan& plan, const Workload& workload,
                                          const TargetManifest& manifest);

// A warning if the manifest declares a consistency model that none of its workloads checks.
std::string unchecked_consistency(const TargetManifest& manifest);

}  // namespace faultrig
