// Guards against vacuous passes: a run in which no read succeeded proves nothing about reads.
//
// The verdict is unknown if the history is empty, if a kind of operation that was invoked or is
// required never succeeded, or if no response could have revealed a violation (shown.hpp). Its
// evidence, an Inactivity, lists what is missing. Cost: linear.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

class ActivityChecker final : public Checker {
 public:
  static constexpr const char* verdict_name = "activity";

  // `required` lists the operations (`f`) that must succeed even if the history never invokes them.
  explicit ActivityChecker(std::vector<std::string> required = {});
  std::string name() const override { return verdict_name; }
  Verdict check(const History& history, const CheckBudget& budget) const override;
  const std::vector<std::string>& required() const { return required_; }

 private:
  std::vector<std::string> required_;
};

// Returns a lenient ActivityChecker for existing history files. It only requires that some response
// could have revealed a violation, even if other kinds of operation never succeeded.
std::unique_ptr<Checker> make_shown_checker();

// The WhyUnknown::subject of an unknown verdict that no longer or gentler run would change.
inline constexpr const char* unchecked_subject = "no checker";

// Wraps a checker so that its verdict is never valid, and also lists `gap` as something that was
// not tested.
std::unique_ptr<Checker> with_gap(std::unique_ptr<Checker> checker, std::string gap);

}  // namespace faultrig
