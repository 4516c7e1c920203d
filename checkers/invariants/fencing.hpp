// Checks locks with fencing tokens, and the resource that they guard. A lock may pass to the next
// client while its holder only seems dead. So every acquire returns a higher token than all before
// it, and the resource rejects a token older than one it has seen.
//
// Operations: acquire -> an integer token; write of a value -> the token that it used; read -> a
// value; release. For each lock:
//   token-went-back   an acquire got no larger token than one that had ended before it began
//   duplicated        two acquires got the same token
//   late-holder       a write was accepted, or its value was read, after one with a newer token
//   refused-write     a read returned a value that only rejected writes had
//   unexpected        reads returned two values that no client wrote; one may be the first state
//   stale             a read missed an accepted write, if reads must be linearizable
// Source: Kleppmann, "How to do distributed locking" (2016). Cost: O(n log n).
#pragma once

#include <cstdint>
#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// What a read that misses an accepted write means. The resource may have replicas or a cache.
enum class StaleReads : std::uint8_t {
  allowed,
  suspicious,  // the verdict is unknown if replicas do not explain it, or if reads show no writes
  forbidden,
};

// If the number of `clients` is given, processes that differ by a multiple of it are one client,
// which keeps its tokens.
std::unique_ptr<Checker> make_fencing_checker(StaleReads stale_reads = StaleReads::allowed,
                                              int clients = 0);

}  // namespace faultrig
