#include "experiment/judge.hpp"

#include <algorithm>
#include <set>

#include "checkers/built_in_checks.hpp"
#include "checkers/guarded_check.hpp"
#include "checkers/invariants/transfers.hpp"
#include "checkers/strings.hpp"
#include "experiment/check_recovery.hpp"
#include "experiment/unclear_effects.hpp"
#include "workloads/lua/scripted_checker.hpp"

namespace faultrig {

namespace {

// The nodes agree or not, whoever looks: what a simulation sees inside them and what clients see in
// the end are one verdict, with all that either of them found.
void add_convergence(const Verdict& inside, std::vector<Verdict>& verdicts) {
  const auto outside = std::find_if(verdicts.begin(), verdicts.end(), [&](const Verdict& verdict) {
    return verdict.checker == inside.checker;
  });
  if (outside == verdicts.end()) {
    verdicts.push_back(inside);
    return;
  }
  outside->validity = worst(outside->validity, inside.validity);
  if (!inside.reasons.empty()) outside->why = inside.why;
  outside->procedure = inside.procedure + "; " + outside->procedure;
  outside->reasons.insert(outside->reasons.begin(), inside.reasons.begin(), inside.reasons.end());
  outside->statistics.insert(outside->statistics.begin(), inside.statistics.begin(),
                             inside.statistics.end());
}

// No order of transfers explains a wrong total, and saying so would only hide the simpler finding.
void drop_implied_violation(const RunRecord& record, std::vector<Verdict>& verdicts) {
  const bool has_wrong_balances = std::ranges::any_of(verdicts, [](const Verdict& verdict) {
    return std::holds_alternative<BrokenBank>(verdict.evidence);
  });
  if (!has_wrong_balances || record.simulation) return;
  std::erase_if(verdicts, [&](const Verdict& verdict) {
    return verdict.checker != record.plan.expected_checker &&
           (verdict.checker == "linearizable" || verdict.checker == TransfersChecker::verdict_name);
  });
}

// Showing that a broken bank's transfers have no order can take minutes, and adds little if its
// traces or its total have already made the run invalid.
CheckBudget budget_for_linearizability(const History& history,
                                       std::span<const std::unique_ptr<Checker>> checkers,
                                       CheckBudget budget, const RunRecord* record) {
  constexpr std::uint64_t max_steps_once_invalid = 2'000'000;
  if (record == nullptr || record->simulation || record->plan.workload != "bank" ||
      record->plan.expected_checker == "linearizable") {
    return budget;
  }
  const auto finds_wrong_total = [&](const auto& checker) {
    return checker->name() == "bank" &&
           guarded_check(*checker, history, budget).validity == Validity::invalid;
  };
  if (!record->broken_invariants.empty() || std::ranges::any_of(checkers, finds_wrong_total)) {
    budget.steps = std::min(budget.steps, max_steps_once_invalid);
  }
  return budget;
}

}  // namespace

std::optional<History> with_declined_rows_allowed(const History& history, const RunRecord& record) {
  const RunPlan& plan = record.plan;
  const std::string f = plan.workload == "queue" ? "enqueue" : "add";
  std::set<Value> elements(record.declined_elements.begin(), record.declined_elements.end());
  // The inputs of the other workloads do not identify a request.
  constexpr std::string_view with_elements[] = {"exactly_once", "delivery", "set", "queue", "cart"};
  if (plan.has_own_system() && strings::is_among(plan.workload, with_elements))
    elements.merge(elements_declined_as_done(history.operations(), f));
  if (elements.empty()) return std::nullopt;
  History allowed = history;
  allowed.treat_failures_as_unknown(f, elements);
  return allowed;
}

Judgement judge(const History& history, std::span<const std::unique_ptr<Checker>> checkers,
                const CheckBudget& budget, const RunRecord* record) {
  Judgement judgement;
  ScriptedJudge* const scripted = scripted_judge_of(checkers);
  if (scripted != nullptr && record != nullptr) scripted->learn(*record);
  const std::optional<History> allowed =
      record != nullptr ? with_declined_rows_allowed(history, *record) : std::nullopt;
  for (const auto& checker : checkers) {
    const CheckBudget own = checker->name() == "linearizable"
                                ? budget_for_linearizability(history, checkers, budget, record)
                                : budget;
    judgement.verdicts.push_back(guarded_check(*checker, allowed ? *allowed : history, own));
  }
  if (scripted != nullptr && !scripted->limits().empty()) {
    judgement.verdicts.push_back(judge_limits(scripted->figures(), scripted->limits(), true));
  }
  std::erase_if(judgement.verdicts, [](const Verdict& verdict) {  // it saw no evidence
    return verdict.checker == TransfersChecker::verdict_name &&
           verdict.validity == Validity::valid && verdict.statistics.empty();
  });
  if (record != nullptr) {
    drop_implied_violation(*record, judgement.verdicts);
    if (record->simulation || record->traces || record->rules || record->terms_checked > 0 ||
        record->status || !record->broken_invariants.empty()) {
      // A check that saw no evidence has not passed. The run's warnings say why.
      Verdict invariants = judge_invariants(*record);
      if (invariants.validity != Validity::valid || !invariants.statistics.empty()) {
        judgement.verdicts.push_back(std::move(invariants));
      }
    }
    if (record->crashes) judgement.verdicts.push_back(check_crashes(*record->crashes));
    if (record->assertions) judgement.verdicts.push_back(check_assertions(*record->assertions));
    if (record->plan.progress.count() > 0 || record->progress) {
      judgement.verdicts.push_back(judge_progress(*record));
    }
    if (record->simulation && record->plan.convergence.count() > 0) {
      add_convergence(judge_convergence(*record), judgement.verdicts);
    }
    for (const auto& verdict :
         {check_recovery(*record, history.operations()), check_catch_up(*record)}) {
      if (verdict) judgement.verdicts.push_back(*verdict);
    }
    judgement.verdicts.push_back(judge_faults(*record));
  }
  judgement.validity = Validity::valid;
  for (const Verdict& verdict : judgement.verdicts) {
    judgement.validity = worst(judgement.validity, verdict.validity);
  }
  if (judgement.verdicts.empty()) judgement.validity = Validity::unknown;
  return judgement;
}

std::vector<std::string> possible_verdicts(const Workload& workload) {
  std::vector<std::string> names;
  for (const std::string_view name : checks::of_every_run) names.emplace_back(name);
  for (const auto& checker : workload.checkers) {
    if (std::find(names.begin(), names.end(), checker->name()) == names.end()) {
      names.push_back(checker->name());
    }
  }
  return names;
}

}  // namespace faultrig
