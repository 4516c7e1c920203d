// Clients take locks, write to what a lock guards, and free it.
//
// Requests: {"type":"acquire","key":1} -> {"type":"acquire_ok","token":7}; {"type":"write","key":1,
// "token":7,"value":3}; {"type":"release","key":1,"token":7}; {"type":"read","key":1} -> {"type":
// "read_ok","value":3}. A client comes with the last token
// that it was given, however long ago, as one does that was paused and knows nothing of it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "workloads/workload.hpp"

namespace faultrig {

inline constexpr const char* fencing_summary =
    "acquire locks, write to the resources they guard, release them";

class FencingCodec final : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }

 private:
  using Tokens = std::map<std::pair<WorkerId, Value>, std::int64_t>;
  std::int64_t token_of(const Invocation& invocation) const;
  std::shared_ptr<Tokens> tokens_ = std::make_shared<Tokens>();  // kept up to date by reply()
};

WorkloadMaker read_fencing_workload(const RunPlan& plan);

}  // namespace faultrig
