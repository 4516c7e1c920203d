// Notices locks that stay taken after their release. Linearizability allows that, because a lock
// may decline an acquire while it is free.
#pragma once

#include <span>
#include <string>

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Describes a lock that every client had released, and that was refused until the end, or from a
// restart until its last holder released it once more. Returns "" if there is none.
std::string describe_stuck_lock(std::span<const Operation> operations, const RunRecord& record);

// Makes the verdict of a live run of a user's system unknown if there is such a lock, or if all the
// locks of `fencing` have stopped working.
void doubt_stuck_locks(std::span<const Operation> operations, const RunRecord& record,
                       Verdict& verdict);

}  // namespace faultrig
