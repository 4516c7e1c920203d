// The verdicts on crashes, on SDK assertions, and on how the system recovered after the faults were
// healed.
#pragma once

#include <optional>
#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/crash/crash.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// The verdicts on how the system came back after the faults were healed. Both are liveness checks,
// so they are invalid only when nothing but the system can be to blame. docs/crashes.md has the
// rules.

// Nothing if the run neither recovered nor waited out the timeout; the verdict `faults` then says
// what happened instead.
std::optional<Verdict> check_recovery(const RunRecord& record,
                                      std::span<const Operation> operations);

// Nothing if the manifest does not say how to read a replica's position.
std::optional<Verdict> check_catch_up(const RunRecord& record);

// The verdicts on what the supervisor saw: crashes, and the assertions of the system's own SDK.

// Invalid if any node crashed, with one reason for each distinct crash.
Verdict check_crashes(const CrashList& crashes);
// Invalid if an assertion failed. Assertions that were never covered do not affect the verdict.
Verdict check_assertions(const AssertionsRecord& assertions);

}  // namespace faultrig
