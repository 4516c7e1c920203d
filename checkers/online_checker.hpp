// A checker that receives a history while it grows, so that a run can stop at its first certain
// violation.
//
// Finding no violation proves nothing. The verdict of a run always comes from the ordinary
// checkers, which check the whole history afterwards. Like them, an online checker is pure.
#pragma once

#include <string>

#include "checkers/history/event.hpp"

namespace faultrig {

class OnlineChecker {
 public:
  virtual ~OnlineChecker() = default;
  // Takes the next event. The caller must pass all events of one history, in order of their index,
  // and they must satisfy the contract of checkers/history/history.hpp.
  virtual void feed(const Event& event) = 0;
  // Returns why the history is invalid whatever events may follow, or an empty string while it
  // could still be valid. Once set, the result does not change.
  virtual const std::string& violation() const = 0;
};

}  // namespace faultrig
