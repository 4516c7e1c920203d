// Workload `echo`: every answer says what was asked.
//
// Bodies are those of Maelstrom's echo: {type: echo, echo} -> {type: echo_ok, echo}. Checked by
// echo. A target must promise nothing else.
#pragma once

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class EchoCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation&) const override { return true; }
};

inline constexpr const char* echo_summary = "messages that are returned unchanged: echo";

// Throws UsageError for an option: there are none.
WorkloadMaker read_echo_workload(const RunPlan& plan);

}  // namespace faultrig
