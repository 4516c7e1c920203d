// Runs a checker so that its failure neither ends the program nor passes as valid. Any exception,
// including std::bad_alloc, becomes an unknown verdict that gives the error as its reason.
#pragma once

#include "checkers/checker.hpp"

namespace faultrig {

Verdict guarded_check(const Checker& checker, const History& history, const CheckBudget& budget);

}  // namespace faultrig
