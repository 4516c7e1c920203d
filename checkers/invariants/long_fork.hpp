// Long fork: two writes that two readers saw in opposite orders. Transactions are lists of
// ["r", key, value] and ["w", key, value]; each key is written once, so a key is either there or
// not yet. After Jepsen's jepsen.tests.long-fork; the anomaly is that of Sovran, Power, Aguilera,
// Li, Transactional storage for geo-replicated systems, SOSP 2011 (parallel snapshot isolation
// allows it; snapshot isolation, serializability and whatever is stronger do not).
//
//   long fork   one read shows key a and not key b, another shows b and not a. Real time does not
//               matter: no order of the two writes explains both reads
//   unexpected  a read shows a value that was never written to that key, whose write failed, or
//               whose write had not begun
//   misshapen   a response does not match its request (history/micro_operation.hpp). It is
//               ignored, and the verdict is unknown at best
//
// Reads may be arbitrarily stale, so a key that never appears proves nothing. But the verdict is
// unknown if no read shows any key, although some began after an acknowledged write. A
// transaction's reads of keys that it writes itself are ignored, as are indeterminate reads. An
// indeterminate write may or may not appear. Jepsen compares reads of one fixed group of keys; this
// compares every pair of keys that were read together.
//
// A key that is written several times exists from its first write on, so it can still show a fork.
// Forks of its later writes go unnoticed, so the verdict is unknown at best. If nil is written to a
// key, its absence proves nothing.
//
// Cost: linear in the reads, times the square of the few keys in a read. The verdict is unknown if
// the step budget runs out.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

std::unique_ptr<Checker> make_long_fork_checker();

}  // namespace faultrig
