// Clients use a key-value store with one global revision, such as etcd: they put, delete, read
// ranges at current and old revisions, run conditional transactions, compact, and watch.
//
// Half of the watches resume where the last one ended. The others start at a recent revision or at
// that of the last compaction, which is where stores tend to lose events.
//
// A request is the operation's input (docs/models.md) with the type "kv_put", "kv_watch" and so on.
// The reply has that type with "_ok", and the output as "result".
#pragma once

#include "workloads/workload.hpp"

namespace faultrig {

inline constexpr const char* watch_summary =
    "write, compact and watch the keys of a store with revisions";

// Parses the plan's options for the workload `watch`, and returns its factory.
WorkloadMaker read_watch_workload(const RunPlan& plan);

}  // namespace faultrig
