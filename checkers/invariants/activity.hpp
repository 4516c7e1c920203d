// Vacuity: a run in which no read ever succeeded proves nothing about reads. Unknown, with the
// gaps as Inactivity, when the history is empty, when some kind of operation that was invoked or
// is required never succeeded, or when nothing was shown (shown.hpp). Cost: linear.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

class ActivityChecker final : public Checker {
 public:
  static constexpr const char* verdict_name = "activity";

  // Kinds (`f`) that must succeed even if the history never invokes them.
  explicit ActivityChecker(std::vector<std::string> required = {});
  std::string name() const override { return verdict_name; }
  Verdict check(const History& history, const CheckBudget& budget) const override;
  const std::vector<std::string>& required() const { return required_; }

 private:
  std::vector<std::string> required_;
};

// For histories that are there to be checked as they are: some kinds of operation may never have
// succeeded, as long as something was shown.
std::unique_ptr<Checker> make_shown_checker();

// The subject of an unknown verdict that no longer or gentler run would change.
inline constexpr const char* unchecked_subject = "no checker";

// The same checker, whose verdict has this gap besides and is never valid.
std::unique_ptr<Checker> with_gap(std::unique_ptr<Checker> checker, std::string gap);

}  // namespace faultrig
