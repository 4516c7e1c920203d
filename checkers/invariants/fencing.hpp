// Checks locks with fencing tokens, and the resource that they guard. A lock may pass to the next
// client while its holder only seems dead. So every acquire returns a higher token than all before
// it, and the resource rejects a token older than one it has seen.
//
// Operations: acquire -> an integer token; write of a value -> the token that it used; read -> a
// value; release. For each lock:
//   token-went-back   an acquire got no larger token than one that had ended before it began
//   duplicated        two acquires got the same token
//   late-holder       a write was accepted after one with a newer token
//   refused-write     a read returned a value that only rejected writes had
// Source: Kleppmann, "How to do distributed locking" (2016). Cost: O(n log n).
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

std::unique_ptr<Checker> make_fencing_checker();

}  // namespace faultrig
