// Lets the final drain of a queue wait for elements that are still on their way.
//
// An application's queue may look empty while a worker holds a job, or a delay has not passed. So
// the drain is repeated while more elements are missing than dequeues of unknown outcome explain.
#pragma once

#include "workloads/final_operations.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Shorter runs do not wait for late duplicates, so that searches and control runs stay quick.
inline constexpr Duration min_duration_for_watch = std::chrono::seconds(24);

// Makes the workload's final phase repeat `drain` while enqueued elements are missing, until
// nothing has arrived for `within`. It also wraps the workload's codec and main generator, which
// must already be set. The drain is also repeated until `watch` after the load's first delivery,
// since an element that was only leased comes back.
void drain_with_backlog(FinalPhase drain, Duration within, Duration watch, Workload& workload);

}  // namespace faultrig
