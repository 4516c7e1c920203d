// Finds a system that stopped doing its work in a way that no order of operations shows. A limit or
// a grace period could explain either case, so the verdict is unknown. Cost: linear in the history.
#pragma once

#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Adds a doubt if a run without faults ended with a long time in which every update hung or got a
// server error. After faults, the check of recovery waits for updates instead.
void doubt_stopped_updates(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict);

// Adds a doubt if a node serves some updates after healing, but keeps returning server errors that
// it did not return before the faults.
void doubt_lasting_errors(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict);

// Adds a doubt if a lock was refused until the end, although each client had released it.
void doubt_stuck_locks(std::span<const Operation> operations, const RunRecord& record,
                       Verdict& verdict);

// Adds a doubt if the run ended with several compare-and-sets that were declined, although each
// expected the last value written and no other update of its key was under way.
void doubt_declined_cas(std::span<const Operation> operations, const RunRecord& record,
                        Verdict& verdict);

}  // namespace faultrig
