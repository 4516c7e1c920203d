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

// The script of these faults, in order of time. It is empty unless the target is an application.
// It has outages only if `streams` kill, and pauses only if they pause, and neither if the plan
// sets the times or targets of that family.
std::vector<ScriptedFault> plan_long_faults(const RunPlan& plan, const FaultScene& scene,
                                            const std::vector<FaultStreamOptions>& streams);

// How long a node must be away to show that a cluster misses this deadline for progress.
std::chrono::milliseconds time_to_test_failover(std::chrono::milliseconds deadline,
                                                std::chrono::milliseconds request_timeout);

// A partition of the leader for that long. It is empty unless a user's cluster states such a
// deadline, and the run has random partitions and twice that time.
std::vector<ScriptedFault> plan_long_partition(const RunPlan& plan, const FaultScene& scene,
                                               const std::vector<FaultStreamOptions>& streams);

// From when on no random fault may start, so that the last one is over when the script begins, and
// until when.
QuietPeriod quiet_period_for(const std::vector<ScriptedFault>& long_faults);

}  // namespace faultrig
