// Client operations. An operation is a request body without its envelope fields, such as `msg_id`.
//
// The bodies are Maelstrom's where it has the workload: read {key}, write {key, value}, cas {key,
// from, to, create_if_not_exists?} (lin-kv); txn {txn: [["r", key, null], ["w", key, value] or
// ["append", key, element] ...]} (txn-rw-register, txn-list-append); add {element} and read {of:
// "set"} (g-set); add {delta} and read {of: "counter"} (g-counter); generate (unique-ids); enqueue
// {value} and dequeue. The `of` is put in by the node that a client asks, when the request names no
// key (targets/kit/read_subject.hpp).
#pragma once

#include <optional>
#include <string>

#include "harness/node/message.hpp"

namespace faultrig::raft_kv {

enum class OperationKind {
  read,
  read_set,
  read_counter,
  write,
  cas,
  transaction,
  add_element,
  add_delta,
  enqueue,
  dequeue,
  generate,
};
inline bool reads_only(OperationKind kind) { return kind <= OperationKind::read_counter; }

// Returns the body's `type`, or an empty string.
const std::string& type_of(const Value& body);
// Classifies a client's operation, or returns nullopt if it is malformed. The nesting depth is not
// checked here.
std::optional<OperationKind> kind_of(const Value& operation);
struct Problem {
  ErrorCode code{};
  std::string text = {};  // empty if the request is valid
};
// Returns the error code and message for an invalid client request. The text is empty if it is
// valid.
Problem problem_of(const Value& request);
// Returns the body without its envelope fields.
Value operation_of(const Value& body);

// Returns whether a transaction's micro-operation is a "w" or an "append", rather than an "r".
bool is_write_access(const Value& access);
// Returns whether a well-formed operation is read-only, and so needs no log entry.
bool is_read(const Value& operation);

}  // namespace faultrig::raft_kv
