// Mutual exclusion is tested only if a client asks for a lock that another one holds.
#pragma once

#include <span>

#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Makes the verdict of a live run of a user's lock service unknown if that never happened.
void doubt_uncontended_locks(std::span<const Operation> operations, const RunRecord& record,
                             Verdict& verdict);

}  // namespace faultrig
