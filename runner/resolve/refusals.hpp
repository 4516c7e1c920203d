// The last phase of resolving an experiment: every word of the complete plan is understood, once
// and for all who take part in the run, or refused with its place.
#pragma once

#include "runner/experiment.hpp"

namespace faultrig {

// Fills in what the experiment holds beside plan, manifest and machines. Throws UsageError for
// whatever cannot be.
void understand(Experiment& experiment);

// The run can be made and checked all the same, so such plans keep working.
void warn_of_unknown_checker(const RunPlan& plan, const WorkloadMaker& workload);

}  // namespace faultrig
