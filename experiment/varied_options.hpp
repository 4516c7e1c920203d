// The options of a manifest's [vary], which each run draws from its seed. Many bugs need an unusual
// setting, such as a low snapshot threshold. Source: FoundationDB's randomized knobs.
#pragma once

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Picks a random value for each option of [vary] that the plan does not set. The plan must have a
// seed.
void draw_options(const TargetManifest& manifest, RunPlan& plan);

// Adds the values of the varied options to the record, and to its error if a node did not start.
void note_varied_options(const TargetManifest& manifest, RunRecord& record);

}  // namespace faultrig
