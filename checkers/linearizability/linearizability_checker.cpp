#include "checkers/linearizability/linearizability_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "checkers/linearizability/key_rounds.hpp"
#include "checkers/linearizability/object_judge.hpp"
#include "checkers/linearizability/subhistory.hpp"
#include "checkers/models/catalog.hpp"

namespace faultrig {
namespace {

// What is done for the reader's sake only (shrinking, and searching on for the longest prefix of
// what is refuted already) may not take longer than this many model steps.
constexpr std::uint64_t shrinking_steps = 20'000'000;
// Granted even when the budget is spent: a verdict without a core helps nobody.
constexpr std::uint64_t least_shrinking_steps = 20'000;

class LinearizabilityChecker final : public Checker {
 public:
  LinearizabilityChecker(std::string_view model, Value initial, LinearizabilityOptions options)
      : model_(canonical_model_name(model)),
        judge_(make_object_judge(model, std::move(initial))),
        options_(std::move(options)) {}

  std::string name() const override { return "linearizable"; }
  Verdict check(const History& history, const CheckBudget& budget) const override;

 private:
  void accuse(const std::vector<Subhistory>& subhistories, const std::vector<ObjectResult>& results,
              std::vector<std::size_t> failed, const CheckBudget& budget, Verdict& verdict) const;

  // In the evidence of a valid verdict; where it cannot be had, the reasons say why.
  void show_order(const std::vector<Subhistory>& subhistories,
                  const std::vector<ObjectResult>& results, const CheckBudget& budget,
                  Verdict& verdict) const;

  std::string model_;
  std::unique_ptr<ObjectJudge> judge_;
  LinearizabilityOptions options_;
};

// How many operations that surely happened were under way at once, at most.
std::size_t most_at_once(const Subhistory& subhistory) {
  std::vector<std::int64_t> ends;
  std::size_t most = 0;
  for (const Operation* operation : subhistory.operations) {  // in order of invocation
    if (operation->outcome != Outcome::ok) continue;
    while (!ends.empty() && ends.front() < operation->invoked_at) {
      std::ranges::pop_heap(ends, std::greater<>());
      ends.pop_back();
    }
    ends.push_back(operation->completed_at);
    std::ranges::push_heap(ends, std::greater<>());
    most = std::max(most, ends.size());
  }
  return most;
}

// What makes a history hard, with its figures.
std::string what_would_help(const Subhistory& subhistory) {
  const auto unknown = std::ranges::count_if(subhistory.operations, [](const Operation* operation) {
    return operation->outcome == Outcome::info;
  });
  std::string help = fmt::format(
      "fewer clients on one key ({} were active at once), values that are written only once, "
      "responses that reveal the order",
      most_at_once(subhistory));
  if (unknown > 0) help += fmt::format(", fewer unknown outcomes (there are {})", unknown);
  return help + ", or a larger budget";
}

std::string unknown_reason(const Subhistory& subhistory, const ObjectResult& result) {
  return fmt::format(
      "{}: undecided, {} after {} steps and {} configurations; the longest order found explains {} "
      "operations, of {} that definitely happened; try {}",
      name_of(subhistory), words_for(result.search.end), result.steps, result.search.configurations,
      result.search.order.size(), result.certain, what_would_help(subhistory));
}

// "key 3 is", "keys 3 and 9 are"; of many the first few.
std::string names_of(const std::vector<Subhistory>& subhistories,
                     const std::vector<std::size_t>& which) {
  std::string names;
  const std::size_t shown = std::min<std::size_t>(which.size(), 8);
  for (std::size_t i = 0; i < shown; ++i) {
    names += (i == 0 ? "" : ", ") + name_of(subhistories[which[i]]);
  }
  if (shown < which.size()) names += fmt::format(" and {} more", which.size() - shown);
  return names + (which.size() == 1 ? " is" : " are");
}

void add_statistics(const History& history, const std::vector<ObjectResult>& results,
                    Verdict& verdict) {
  std::size_t configurations = 0;
  std::size_t bytes = 0;
  for (const ObjectResult& result : results) {
    configurations += result.search.configurations;
    bytes = std::max(bytes, result.search.bytes);
  }
  verdict.statistics = {{"operations", std::to_string(history.operations().size())},
                        {"keys", std::to_string(results.size())},
                        {"steps", std::to_string(steps_of(results))},
                        {"configurations", std::to_string(configurations)},
                        {"bytes for the largest key", std::to_string(bytes)}};
}

// Somebody who asked the check to stop gets the little that is always granted.
SearchLimits shrinking_limits(const CheckBudget& budget, const std::vector<ObjectResult>& results,
                              const std::stop_token& stop) {
  if (stop.stop_requested()) return {least_shrinking_steps, budget.bytes};
  const std::uint64_t left = budget.steps - std::min(budget.steps, steps_of(results));
  return {std::clamp(left, least_shrinking_steps, shrinking_steps), budget.bytes, stop};
}

void LinearizabilityChecker::accuse(const std::vector<Subhistory>& subhistories,
                                    const std::vector<ObjectResult>& results,
                                    std::vector<std::size_t> failed, const CheckBudget& budget,
                                    Verdict& verdict) const {
  // The key that went wrong first in real time has the first place.
  std::stable_sort(failed.begin(), failed.end(), [&](std::size_t a, std::size_t b) {
    return results[a].search.stuck_at < results[b].search.stuck_at;
  });
  std::size_t first = failed.front();
  const SearchLimits limits = shrinking_limits(budget, results, options_.stop);
  NotLinearizable evidence = judge_->explain(subhistories[first], results[first], limits);
  // If its counterexample is too long to read, one of the next keys may have a short one.
  constexpr std::size_t readable_operations = 20, keys_to_try = 4;
  for (std::size_t i = 1; i < std::min(failed.size(), keys_to_try); ++i) {
    if (evidence.core.size() <= readable_operations) break;
    NotLinearizable other = judge_->explain(subhistories[failed[i]], results[failed[i]],
                                            limits.after(0, least_shrinking_steps));
    if (other.core.size() > readable_operations) continue;
    first = failed[i];
    evidence = std::move(other);
  }
  std::vector<std::string> reasons = {fmt::format(
      "{} is not linearizable: no order of its {} operations explains what the clients saw; {} "
      "enough to show it",
      name_of(subhistories[first]), evidence.operations,
      evidence.core.size() == 1 ? "1 of them is"
                                : fmt::format("{} of them are", evidence.core.size()))};
  std::erase(failed, first);
  if (!failed.empty()) {
    reasons.push_back(names_of(subhistories, failed) + " not linearizable either");
  }
  verdict.validity = Validity::invalid;
  verdict.reasons.insert(verdict.reasons.begin(), reasons.begin(), reasons.end());
  verdict.evidence = std::move(evidence);
}

void LinearizabilityChecker::show_order(const std::vector<Subhistory>& subhistories,
                                        const std::vector<ObjectResult>& results,
                                        const CheckBudget& budget, Verdict& verdict) const {
  Linearization order;
  for (std::size_t i = 0; i < results.size(); ++i) {
    auto operations = judge_->linearization(subhistories[i], results[i],
                                            {budget.steps, budget.bytes, options_.stop});
    if (!operations) {
      verdict.reasons.push_back(
          fmt::format("{}: a legal order exists, but the algorithm that proved this does not "
                      "produce one, and the budget ran out before a search found it",
                      name_of(subhistories[i])));
      return;
    }
    order.objects.push_back({subhistories[i].key, std::move(*operations)});
  }
  verdict.evidence = std::move(order);
}

Verdict LinearizabilityChecker::check(const History& history, const CheckBudget& budget) const {
  const std::vector<Subhistory> subhistories = subhistories_by_key(history.operations());
  std::vector<ObjectResult> results(subhistories.size());
  judge_in_rounds(results, budget, options_.stop, [&](std::size_t key, const SearchLimits& limits) {
    judge_->judge(subhistories[key], limits, results[key]);
  });

  Verdict verdict;
  verdict.checker = name();
  verdict.validity = Validity::valid;
  verdict.procedure = procedures_of(model_, results);
  add_statistics(history, results, verdict);
  std::vector<std::size_t> failed;
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (is_contradiction(results[i])) failed.push_back(i);
    if (!results[i].is_decided) open.push_back(i);
    for (const std::string& remark : {results[i].mismatch, results[i].complaint}) {
      if (remark.empty()) continue;
      verdict.reasons.push_back(fmt::format("{}: {}", name_of(subhistories[i]), remark));
    }
  }
  if (!failed.empty() && !open.empty()) {
    verdict.reasons.push_back(
        names_of(subhistories, open) +
        " undecided: after one violation is found, the others get only a small budget");
  } else {
    for (const std::size_t i : open) {
      verdict.reasons.push_back(unknown_reason(subhistories[i], results[i]));
    }
  }
  if (!verdict.reasons.empty()) verdict.validity = Validity::unknown;
  if (!failed.empty()) {
    accuse(subhistories, results, std::move(failed), budget, verdict);
  } else if (options_.keep_order && verdict.validity == Validity::valid) {
    show_order(subhistories, results, budget, verdict);
  }
  return verdict;
}

}  // namespace

std::unique_ptr<Checker> make_linearizability_checker(std::string_view model, Value initial,
                                                      LinearizabilityOptions options) {
  return std::make_unique<LinearizabilityChecker>(model, std::move(initial), std::move(options));
}

}  // namespace faultrig
