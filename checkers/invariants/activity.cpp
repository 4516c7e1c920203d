#include "checkers/invariants/activity.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <utility>

#include "checkers/history/short_text.hpp"
#include "checkers/invariants/shown.hpp"

namespace faultrig {
namespace {

struct Tally {
  std::int64_t ok = 0;
  std::int64_t failed = 0;
  std::int64_t unknown = 0;
};

std::string gap_of(const std::string& f, const Tally& tally) {
  if (tally.failed + tally.unknown == 0) return fmt::format("no {} was ever invoked", f);
  return fmt::format("no {} succeeded ({} failed, {} unknown)", f, tally.failed, tally.unknown);
}

void add_gap(Verdict& verdict, WhyUnknown why, std::string gap) {
  add_doubt(verdict, std::move(why), std::move(gap));
  verdict.evidence = Inactivity{verdict.reasons};
}

Verdict begun_verdict(std::string procedure) {
  Verdict verdict;
  verdict.checker = ActivityChecker::verdict_name;
  verdict.validity = Validity::valid;
  verdict.procedure = std::move(procedure);
  return verdict;
}

void judge_what_was_shown(const History& history, Verdict& verdict) {
  std::string missing = what_was_not_shown(history.operations());
  if (!missing.empty()) add_gap(verdict, {UnknownCause::nothing_shown}, std::move(missing));
}

class ShownChecker final : public Checker {
 public:
  std::string name() const override { return ActivityChecker::verdict_name; }
  Verdict check(const History& history, const CheckBudget&) const override {
    Verdict verdict = begun_verdict("what answers showed");
    judge_what_was_shown(history, verdict);
    return verdict;
  }
};

class WithGap final : public Checker {
 public:
  WithGap(std::unique_ptr<Checker> checker, std::string gap)
      : checker_(std::move(checker)), gap_(std::move(gap)) {}
  std::string name() const override { return checker_->name(); }
  Verdict check(const History& history, const CheckBudget& budget) const override {
    Verdict verdict = checker_->check(history, budget);
    add_gap(verdict, {UnknownCause::nothing_shown, unchecked_subject}, gap_);
    return verdict;
  }

 private:
  std::unique_ptr<Checker> checker_;
  std::string gap_;
};

}  // namespace

ActivityChecker::ActivityChecker(std::vector<std::string> required)
    : required_(std::move(required)) {}

Verdict ActivityChecker::check(const History& history, const CheckBudget&) const {
  std::map<std::string, Tally> tallies;
  for (const std::string& f : required_) tallies[f];
  KnownNames kinds(tallies);
  for (const Operation& operation : history.operations()) {
    Tally& tally = kinds.entry(operation.f).first;
    switch (operation.outcome) {
      case Outcome::ok:
        ++tally.ok;
        break;
      case Outcome::fail:
        ++tally.failed;
        break;
      case Outcome::info:
        ++tally.unknown;
        break;
    }
  }
  Verdict verdict = begun_verdict("counting");
  const auto add = [&](const std::string& f, std::string gap) {
    add_doubt(verdict, {UnknownCause::no_success, f}, std::move(gap));
  };
  if (history.empty()) add("", "the history is empty");
  for (const auto& [f, tally] : tallies) {
    if (tally.ok == 0) add(f, gap_of(f, tally));
    verdict.statistics.emplace_back(
        f, fmt::format("{} ok, {} failed, {} unknown", tally.ok, tally.failed, tally.unknown));
  }
  if (verdict.reasons.empty()) {
    judge_what_was_shown(history, verdict);
  } else {
    verdict.evidence = Inactivity{verdict.reasons};
  }
  return verdict;
}

std::unique_ptr<Checker> make_shown_checker() { return std::make_unique<ShownChecker>(); }

std::unique_ptr<Checker> with_gap(std::unique_ptr<Checker> checker, std::string gap) {
  return std::make_unique<WithGap>(std::move(checker), std::move(gap));
}

}  // namespace faultrig
