// Workload `unique_ids`: every reply must be an id that was never returned before.
//
// Bodies are those of Maelstrom's unique-ids: {type: generate} -> {type: generate_ok, id}, ids of
// any JSON type. After healing, every client requests `final_ids` more, which exposes nodes that
// lost their state and started over. The `unique-ids` checker does not require the ids to be
// ordered.
#pragma once

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class UniqueIdsCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation&) const override { return false; }
};

inline constexpr const char* unique_ids_summary =
    "ids that must be unique: generate (Maelstrom unique-ids)";

// Parses the plan's options for the workload `unique_ids`, and returns its factory. Throws
// UsageError for an option that is unknown or out of range.
WorkloadMaker read_unique_ids_workload(const RunPlan& plan);

}  // namespace faultrig
