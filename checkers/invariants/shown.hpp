// Detects histories that pass only because they test nothing. A valid verdict needs a response that
// could have been wrong, and a write that it could have observed:
//
//   write 1, write 2                   not enough: nothing was read
//   read -> nil, read -> nil           not enough: nothing was written
//   write 1, read -> nil, ...          not enough: many reads, but none observes a write
//   [w 1 5] [r 1 5], [r 1 0], ...      the same: a transaction's own write does not count
//   acquire, release                   enough: an acquire observes that the lock was free
//
// A single operation, apart from failed ones, satisfies every ordering guarantee, and is accepted
// as an example. An operation with an unknown name is assumed both to write and to observe.
//
// Cost: O(1) if evidence comes early, as it nearly always does; otherwise O(n log n).
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "checkers/history/operation.hpp"

namespace faultrig {

// Whether a successful operation of some name writes or observes the state. For a transaction, its
// micro-operations decide if they are known.
struct OperationRole {
  bool changes = true;   // it modifies the state
  bool observes = true;  // its response reveals the state
};
// Returns whether operations named `f` modify the state, observe it, or both. An unknown name
// counts as both.
OperationRole role_of(std::string_view f);

// Returns a sentence on why these operations test nothing; empty if they do test something.
std::string what_was_not_shown(std::span<const Operation> operations);

}  // namespace faultrig
