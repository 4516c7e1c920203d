// Notices locks that stay taken after their release. Linearizability allows that, because a lock
// may decline an acquire while it is free.
#pragma once

#include <span>

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes the verdict unknown if a lock that every client had released was refused until the end, or
// from a restart until its last holder released it once more.
void doubt_stuck_locks(std::span<const Operation> operations, const RunRecord& record,
                       Verdict& verdict);

}  // namespace faultrig
