// Workload `queue`: every value goes in once and should come out once, in any order.
//
// Bodies in the style of Maelstrom, which has no such workload: {type: enqueue, value} ->
// enqueue_ok; {type: dequeue} -> {type: dequeue_ok, value}, with null for an empty queue. After
// healing every client dequeues until its node says that the queue is empty.
//
// The `total-queue` checker verifies that no acknowledged value is lost, that every dequeued value
// was enqueued, and that none is dequeued twice, unless `at_least_once = true`. The target must
// return null only if the queue is empty. A dequeue without a reply may have removed a value.
#pragma once

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class QueueCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation&) const override { return false; }
};

inline constexpr const char* queue_summary = "a queue that is drained at the end: enqueue, dequeue";

// Parses the plan's options for the workload `queue`, and returns its factory. Throws UsageError
// for an option that is unknown or out of range.
WorkloadMaker read_queue_workload(const RunPlan& plan);

}  // namespace faultrig
