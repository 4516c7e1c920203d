// A valid verdict requires evidence. An answer must tell something that could have been wrong, and
// somebody must have written what it could tell of:
//
//   write 1, write 2                   nobody looked
//   read -> nil, read -> nil           there was nothing to see
//   write 1, read -> nil, ...          many answers, and no trace of any write
//   [w 1 5] [r 1 5], [r 1 0], ...      the same: a transaction's own write does not count
//   acquire, release                   who gets a lock is told that it was free: that is an answer
//
// One operation alone, beside those that failed, keeps every promise about order, so it is taken
// for an example. Operations of unknown names may do and tell anything: nothing is missed in them.
//
// Cost: O(1) where something was shown early, as nearly always; else O(n log n).
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "checkers/history/operation.hpp"

namespace faultrig {

// What an operation of this name can show, once it has succeeded. For transactions the accesses
// decide, where they are known.
struct OperationRole {
  bool changes = true;  // there is something to see later
  bool tells = true;    // what was there
};
OperationRole role_of(std::string_view f);

// What is missing, in a sentence; empty where something was shown.
std::string what_was_not_shown(std::span<const Operation> operations);

}  // namespace faultrig
