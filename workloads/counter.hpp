// Workload `counter`: a sum that clients add to.
//
// Bodies are those of Maelstrom's g-counter: {type: add, delta} -> add_ok; {type: read} -> {type:
// read_ok, value}. Deltas are 1 ... `max`, and with `negative = true` (pn-counter) also their
// negatives. After healing, the replicas get `quiet_ms` to converge, and every client reads once
// more.
//
// The `counter` checker requires final reads to include all acknowledged adds, and any subset of
// those with an unknown outcome. Earlier reads may be stale, unless `consistency = "linearizable"`.
// The target must count each add once, however often its nodes exchange it.
#pragma once

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class CounterCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }
};

inline constexpr const char* counter_summary =
    "a counter: add, read (Maelstrom g-counter and pn-counter)";

// Parses the plan's options for the workload `counter`, and returns its factory. Throws UsageError
// for an option that is unknown or out of range.
WorkloadMaker read_counter_workload(const RunPlan& plan);

}  // namespace faultrig
