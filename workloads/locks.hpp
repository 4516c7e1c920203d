// Workloads in which clients acquire and release locks, with or without fencing tokens.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// The codec of the workload `lock`, in which clients acquire and release mutually exclusive locks.
//
//   {type: acquire, key: 3, owner: 1} -> {type: acquire_ok, token: 7}; somebody holds it: error 22
//   {type: release, key: 3, owner: 1} -> {type: release_ok}; this owner does not: error 22
//
// Each acquire returns a larger token than all earlier ones, so that the guarded resource can
// reject a holder that was presumed dead. The history is checked for linearizability against the
// model fenced-lock. A client that does not know whether it got a lock releases it.
class LockCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation&) const override { return false; }
};

inline constexpr const char* lock_summary = "locks with tokens: acquire, release";

// Parses the plan's options for the workload `lock`, and returns its factory. Throws UsageError for
// an option that is unknown or out of range.
WorkloadMaker read_lock_workload(const RunPlan& plan);

inline constexpr const char* fencing_summary =
    "acquire locks, write to the resources they guard, release them";

// The codec of the workload `fencing`, in which clients acquire a lock, write to the resource that
// it guards, and release it:
// - {"type":"acquire","key":1} -> {"type":"acquire_ok","token":7}
// - {"type":"write","key":1,"token":7,"value":3}
// - {"type":"release","key":1,"token":7}
// - {"type":"read","key":1} -> {"type":"read_ok","value":3}
//
// A client always sends the last token that it got, however old, like a process that was paused
// without noticing.
class FencingCodec final : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }

 private:
  using Tokens = std::map<std::pair<WorkerId, Value>, std::int64_t>;
  // Returns the last token that the worker got for this key, or 0 if it never got one.
  std::int64_t token_of(const Invocation& invocation) const;
  std::shared_ptr<Tokens> tokens_ = std::make_shared<Tokens>();  // kept up to date by reply()
};

// Parses the plan's options for the workload `fencing`, and returns its factory.
WorkloadMaker read_fencing_workload(const RunPlan& plan);

}  // namespace faultrig
