// What the grounds of all backends have in common: what a plan lets a search do, and what the
// record of a run tells it.
#pragma once

#include <functional>
#include <span>

#include "campaign/search/search.hpp"
#include "harness/plan/manifest.hpp"
#include "nemesis/choice.hpp"

namespace faultrig {

// Without `run`, and without the means that only some backends have. `faults` is borrowed.
SearchGround ground_of_plan(const RunPlan& plan, const TargetManifest& manifest,
                            const FaultChoice& faults, std::function<bool(Capability)> can);

// Without its outcome, notes and work.
SearchedRun searched_run_of(const RunRecord& record, std::span<const Operation> operations);

}  // namespace faultrig
