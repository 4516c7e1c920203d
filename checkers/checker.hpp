// The interface of everything that checks a history. A checker is pure: it uses no clock, no file,
// and no threads other than those of checkers/parallel.hpp.
#pragma once

#include <string>

#include "checkers/budget.hpp"
#include "checkers/history/history.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

class Checker {
 public:
  virtual ~Checker() = default;
  virtual std::string name() const = 0;
  // Checks the history within the budget. Problems in the history are reported in the verdict, not
  // thrown. `guarded_check` turns any exception into an unknown verdict.
  virtual Verdict check(const History& history, const CheckBudget& budget) const = 0;
};

}  // namespace faultrig
