// The two phases of resolving a plan: filling in defaults (defaults.cpp), and rejecting what cannot
// be run (validation.cpp).
#pragma once

#include <cstdint>

#include "runner/experiment.hpp"

namespace faultrig {

// Gives the plan's unset values their defaults from the manifest, the backend and the workload.
// Requires `plan` and `manifest`. Also reads the backend's hosts, which determine the number of
// nodes, unless the experiment already has them. `fresh_seed` is used if the plan has no seed.
// Throws UsageError for an unknown backend or invalid backend options.
void fill_in(Experiment& experiment, PlanSource source, std::uint64_t fresh_seed);

// Parses and validates the complete plan, and fills in the rest of the experiment, such as its
// workload and its faults. Throws UsageError, with a location, for anything that cannot be run.
void understand(Experiment& experiment);

// Warns if the plan expects a verdict from a checker that the run does not have. This is not an
// error, because the run can still be made and checked.
void warn_of_unknown_checker(const RunPlan& plan, const WorkloadMaker& workload);

}  // namespace faultrig
