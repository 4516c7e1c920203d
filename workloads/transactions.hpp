// Workloads `append`, `txn` and `predicate`: transactions over a few keys or rows.
#pragma once

#include <optional>

#include "checkers/transactions/isolation.hpp"
#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// The codec of the workloads `append` and `txn`, whose transactions access a few lists or
// registers.
//
// Bodies are Maelstrom's: {type: txn, txn: [["r", k, null], ["append", k, v]]} -> {type: txn_ok,
// txn: [["r", k, [...]], ["append", k, v]]}, with ["w", k, v] and single values for registers. A
// key that was never written reads as null, or as [] for a list. A transaction that was not
// executed gets a definite error (30 for a conflict). The history is checked against an isolation
// level (checkers/transactions/isolation.hpp): strict-serializable, unless --consistency names
// another.
class TransactionCodec : public ClientCodec {
 public:
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  // Returns true for a read-only transaction.
  bool is_idempotent(const Invocation& invocation) const override;
};

// Returns the isolation level to check, or nullopt if the plan checks none. Throws UsageError.
std::optional<IsolationLevel> isolation_level_of(const RunPlan& plan);

inline constexpr const char* append_summary =
    "transactions that read lists and append to them (Maelstrom txn-list-append)";
inline constexpr const char* txn_summary =
    "transactions that read and write registers (Maelstrom txn-rw-register)";

// Parses the plan's options for the workload `append`, and returns its factory. Throws UsageError
// for an invalid option, or a consistency model that is not an isolation level.
WorkloadMaker read_append_workload(const RunPlan& plan);
// Parses the plan's options for the workload `txn`, and returns its factory. Throws UsageError for
// an invalid option, or a consistency model that is not an isolation level.
WorkloadMaker read_txn_workload(const RunPlan& plan);

// Workload `predicate`: transactions that insert rows, delete them, and select them by their value,
// which reveals phantoms. The steps are those of Elle's closed predicates:
//
//   ["insert", key, value]   ["delete", key, null]   ["rp", ["=", value], {key: value, ...}]
//
// A key is inserted once and deleted at most once, and only a few rows share a value. The bodies
// are those of `txn`. A transaction whose delete finds no row must fail.
inline constexpr const char* predicate_summary =
    "transactions that insert and delete rows, and select them by value";

// Parses the plan's options for the workload `predicate`, and returns its factory. Throws
// UsageError for an unknown option, and for a model that is not an isolation level.
WorkloadMaker read_predicate_workload(const RunPlan& plan);

}  // namespace faultrig
