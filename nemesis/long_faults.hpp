// The long faults with which a run of an application ends, and the partition that tests a failover.
//
// Random faults last a second or two. Bugs in reconnecting need an outage that outlasts a client
// library's retries, and bugs in job queues and locks need a pause that outlasts a lease. These
// faults come last and alone, because a later kill would restart a worker that they have left
// stuck. Cost: they take up to four fifths of the run.
#pragma once

#include <chrono>
#include <vector>

#include "nemesis/choice.hpp"

namespace faultrig {

// Returns the long faults in order of time, or none unless the target is an application. They
// include outages only if `streams` has kills, and pauses only if it has pauses. A family is left
// out if the plan sets its times or targets.
std::vector<ScriptedFault> plan_long_faults(const RunPlan& plan, const FaultScene& scene,
                                            const std::vector<FaultStreamOptions>& streams);

// Returns how long a node must be unreachable to show that a cluster misses its progress deadline.
std::chrono::milliseconds time_to_test_failover(std::chrono::milliseconds deadline,
                                                std::chrono::milliseconds request_timeout);

// Returns a fault that isolates the leader for `time_to_test_failover`. Returns none unless a
// user's manifest states a progress deadline, and the run has random partitions and lasts twice
// that time.
std::vector<ScriptedFault> plan_long_partition(const RunPlan& plan, const FaultScene& scene,
                                               const std::vector<FaultStreamOptions>& streams);

// Returns the period around the long faults in which no random fault may start. It begins early, so
// that the last random fault is over in time.
QuietPeriod quiet_period_for(const std::vector<ScriptedFault>& long_faults);

}  // namespace faultrig
