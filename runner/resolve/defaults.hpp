// The first phase of resolving an experiment: unset values get their defaults from the manifest,
// the backend and the workload.
#pragma once

#include <cstdint>

#include "runner/experiment.hpp"

namespace faultrig {

// Requires plan and manifest; also reads which machines the backend was given, since they say how
// many nodes there are, unless the experiment has them. `fresh_seed` is used if the plan has none.
// Throws UsageError for an unknown backend and for what is wrong in the backends' tables.
void fill_in(Experiment& experiment, PlanSource source, std::uint64_t fresh_seed);

}  // namespace faultrig
