// Workload `echo`: every reply must repeat the payload of its request.
//
// Bodies are those of Maelstrom's echo: {type: echo, echo} -> {type: echo_ok, echo}. The `echo`
// checker needs no other guarantee from the target.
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

// Parses the plan's options for the workload `echo`, and returns its factory. Throws UsageError for
// an unknown option. This workload has none of its own.
WorkloadMaker read_echo_workload(const RunPlan& plan);

}  // namespace faultrig
