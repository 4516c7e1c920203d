// Two phases of resolving a plan: filling in defaults, and rejecting what cannot be run.
#pragma once

#include <cstdint>

#include "runner/experiment.hpp"

namespace faultrig {

// The first phase of resolving an experiment: unset values get their defaults from the manifest,
// the backend and the workload.

// Requires plan and manifest; also reads which machines the backend was given, since they say how
// many nodes there are, unless the experiment has them. `fresh_seed` is used if the plan has none.
// Throws UsageError for an unknown backend and for what is wrong in the backends' tables.
void fill_in(Experiment& experiment, PlanSource source, std::uint64_t fresh_seed);

// The last phase of resolving an experiment: every word of the complete plan is understood, once
// and for all who take part in the run, or refused with its place.

// Fills in what the experiment holds beside plan, manifest and machines. Throws UsageError for
// whatever cannot be.
void understand(Experiment& experiment);

// The run can be made and checked all the same, so such plans keep working.
void warn_of_unknown_checker(const RunPlan& plan, const WorkloadMaker& workload);

}  // namespace faultrig
