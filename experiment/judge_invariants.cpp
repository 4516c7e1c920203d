#include "experiment/judge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/built_in_checks.hpp"
#include "checkers/possible_anomaly.hpp"
#include "harness/run/remaining_rows.hpp"
#include "reports/words.hpp"

namespace faultrig {

Verdict judge_invariants(const RunRecord& record) {
  Verdict verdict;
  verdict.checker = checks::invariants;
  verdict.procedure = "over the traces of all nodes";
  if (record.traces) verdict.statistics = {{"trace lines", std::to_string(record.traces->lines)}};
  if (record.traces && !record.traces->with_gaps.empty()) {
    verdict.statistics.emplace_back("lines missing of", listed(record.traces->with_gaps));
  }
  if (record.simulation) {
    verdict.procedure = "after every step of every node";
    verdict.statistics = {{"steps", std::to_string(record.simulation->steps)}};
  }
  if (!record.simulation && record.terms_checked > 0) {
    verdict.statistics.emplace_back("terms", std::to_string(record.terms_checked));
  }
  verdict.validity = record.broken_invariants.empty() ? Validity::valid : Validity::invalid;
  if (record.rules) {
    verdict.statistics.emplace_back("rules", std::to_string(record.rules->names.size()));
    if (record.rules->queries > 0) {
      verdict.procedure = "SQL queries, and rules over the traces of all nodes";
      verdict.statistics.emplace_back("query results", std::to_string(record.rules->queries));
    }
    if (verdict.validity == Validity::valid && !record.rules->not_judged.empty()) {
      verdict.validity = Validity::unknown;  // nobody passes by staying silent
      verdict.reasons = record.rules->not_judged;
      verdict.why = {UnknownCause::untried_rule};
      // Wrong data can make a query fail, as when a subquery returns two rows.
      if (!was_cut_short(record) && record.saw_enough.empty() &&
          std::ranges::any_of(verdict.reasons, is_failed_query)) {
        verdict.why = {UnknownCause::undecided, possible_anomaly};
      }
    }
  }
  if (const auto& status = record.status) {
    for (const auto& [name, count] :
         {std::pair("logged terms", status->terms), std::pair("votes", status->votes),
          std::pair("compared states", status->states)}) {
      if (count > 0) verdict.statistics.emplace_back(name, std::to_string(count));
    }
    for (const std::string& reason : status->not_checked) {
      if (record.broken_invariants.empty())
        add_doubt(verdict, {UnknownCause::untried_rule}, reason);
    }
  }
  for (const BrokenInvariant& broken : record.broken_invariants) {
    const std::string step =
        record.simulation && broken.step > 0 ? fmt::format(", step {}", broken.step) : "";
    std::string reason = fmt::format("{} is broken at {}{}: {}", broken.property,
                                     seconds(broken.at), step, broken.what);
    if (!broken.circumstances.empty()) {
      reason += fmt::format(" ({})", fmt::join(broken.circumstances, "; "));
    }
    verdict.reasons.push_back(std::move(reason));
  }
  return verdict;
}

Verdict judge_progress(const RunRecord& record) {
  Verdict verdict;
  verdict.checker = checks::progress;
  verdict.procedure = "a majority healed, the rest cut off";
  if (!record.progress && record.healed && record.saw_enough.empty() && !was_cut_short(record)) {
    add_doubt(verdict, {UnknownCause::nothing_shown},
              "the progress of a healed majority could not be measured; the warnings say why");
    return verdict;
  }
  if (!record.progress || (!record.progress->reached && was_cut_short(record))) {
    add_doubt(verdict, {UnknownCause::cut_short},
              "the run ended before progress of a healed majority was measured");
    return verdict;
  }
  const ProgressRecord& progress = *record.progress;
  if (progress.reached && record.plan.progress.count() == 0) {
    verdict.validity = Validity::valid;
    verdict.procedure = "whenever a majority was healthy and connected";
    verdict.statistics = {{"longest wait", seconds(*progress.reached - progress.begun)}};
    return verdict;
  }
  if (progress.reached) {
    verdict.validity = Validity::valid;
    verdict.statistics = {
        {"until a client was served", seconds(*progress.reached - progress.begun)}};
    return verdict;
  }
  verdict.validity = Validity::invalid;
  std::vector<std::string> others;
  for (const NodeRecord& node : record.nodes) {
    const auto& core = progress.core;
    if (std::find(core.begin(), core.end(), node.name) == core.end()) others.push_back(node.name);
  }
  if (record.plan.progress.count() == 0) {
    verdict.procedure = "whenever a majority was healthy and connected";
    verdict.reasons = {fmt::format(
        "no client was served{} for {} from {} on, although {} {}{}",
        others.empty() ? "" : " by the majority", seconds(Time(progress.within)),
        seconds(progress.begun), listed(progress.core),
        progress.core.size() == 1 ? "was running" : "were running and connected",
        others.empty() ? "" : fmt::format(", with only {} down or cut off", listed(others)))};
    return verdict;
  }
  verdict.reasons = {
      fmt::format("no client was served within {} of {}, when a majority ({}) had been healed{}",
                  seconds(Time(progress.within)), seconds(progress.begun), listed(progress.core),
                  others.empty() ? "" : fmt::format(" and {} stayed cut off", listed(others)))};
  return verdict;
}

Verdict judge_convergence(const RunRecord& record) {
  Verdict verdict;
  verdict.checker = checks::convergence;
  verdict.procedure = "the states of all nodes after healing";
  if (!record.convergence || (!record.convergence->reached && was_cut_short(record))) {
    add_doubt(verdict, {UnknownCause::cut_short},
              "the run ended before the nodes had time to converge");
    return verdict;
  }
  const ConvergenceRecord& convergence = *record.convergence;
  if (convergence.reached) {
    verdict.validity = Validity::valid;
    verdict.statistics = {
        {"until the nodes agreed", seconds(*convergence.reached - convergence.begun)}};
    return verdict;
  }
  verdict.validity = Validity::invalid;
  verdict.reasons = {fmt::format(
      "the nodes did not agree within {} after everything was healed, "
      "from {} on: {}",
      seconds(Time(convergence.within)), seconds(convergence.begun), convergence.disagreement)};
  return verdict;
}

}  // namespace faultrig
