// Workload `lock`: clients acquire and release locks, each of which one client holds at a time.
//
//   {type: acquire, key: 3, owner: 1} -> {type: acquire_ok, token: 7}; somebody holds it: error 22
//   {type: release, key: 3, owner: 1} -> {type: release_ok}; this owner does not: error 22
//
// Each acquire of a lock gives a larger token than all before it, so that what the lock guards can
// refuse a holder that was thought dead. Judged by linearizability against the model fenced-lock.
// A client that does not know whether it got a lock releases it.
#pragma once

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class LockCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation&) const override { return false; }
};

inline constexpr const char* lock_summary = "locks with tokens: acquire, release";

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_lock_workload(const RunPlan& plan);

}  // namespace faultrig
