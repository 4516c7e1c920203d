// Workload `bank`: transfers between random accounts, and reads of all of them at once.
//
// Bodies: transfer {from, to, amount} -> transfer_ok; read {} -> read_ok {balances: {"0": 13 ...}}.
// A transfer that was not executed gets a definite error: Maelstrom's 22 for insufficient funds, or
// 30 for a conflict. The accounts are 0, 1, 2 ..., and must already hold `total` between them when
// the run begins. The checker verifies the total of every read. Source: Jepsen's bank workload.
#pragma once

#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class BankCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }
};

inline constexpr const char* bank_summary =
    "bank accounts: transfers between two accounts, and reads of all accounts in one transaction "
    "(Jepsen's bank)";

// Parses the plan's options for the workload `bank`, and returns its factory. Throws UsageError for
// an option that is unknown or out of range.
WorkloadMaker read_bank_workload(const RunPlan& plan);

}  // namespace faultrig
