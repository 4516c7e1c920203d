// Rules out that a queue's unexpected items were there before the run. Clients dequeue the old
// items first, but cannot get those that are scheduled for later or still leased.
//
// Cost: none unless the run is invalid; then O(n log n).
#pragma once

#include "experiment/checked_run.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Makes the verdict unknown if the only anomaly is that items came out, once each, which are unlike
// any that the clients sent.
void doubt_foreign_items(JudgedRun& run, const Workload& workload);

}  // namespace faultrig
