// The verdicts on crashes, on SDK assertions, and on how the system recovered after healing.
//
// Recovery and catch-up are liveness checks, so they are invalid only when nothing but the system
// can be to blame. docs/crashes.md has the rules.
#pragma once

#include <optional>
#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/crash/crash.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Checks that the system served requests again after healing. Returns nothing if the run neither
// recovered nor waited out the timeout; the verdict `faults` then says what happened instead.
std::optional<Verdict> check_recovery(const RunRecord& record,
                                      std::span<const Operation> operations);

// Checks that every replica caught up with the most advanced one. Returns nothing if the manifest
// does not say how to read a replica's position.
std::optional<Verdict> check_catch_up(const RunRecord& record);

// Invalid if any node crashed, with one reason for each distinct crash.
Verdict check_crashes(const CrashList& crashes);
// Invalid if an assertion failed. Assertions that were never covered do not affect the verdict.
Verdict check_assertions(const AssertionsRecord& assertions);

}  // namespace faultrig
