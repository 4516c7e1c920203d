#include "experiment/findings.hpp"

#include <algorithm>

#include "checkers/built_in_checks.hpp"
#include "reports/story/anomaly.hpp"
#include "reports/story/crash_story.hpp"

namespace faultrig {
namespace {

std::string_view name_of(Shape shape) {
  switch (shape) {
    case Shape::phantom_value:
      return "phantom value";
    case Shape::failed_write:
      return "failed write took effect";
    case Shape::future_value:
      return "value from the future";
    case Shape::double_cas:
      return "one value replaced twice";
    case Shape::stale_read:
      return "stale read";
    case Shape::lost_write:
      return "lost write";
    case Shape::value_went_back:
      return "value went back";
    case Shape::lost_element:
      return "lost element";
    case Shape::came_back:
      return "removed element came back";
    case Shape::came_out_twice:
      return "one element came out twice";
    case Shape::said_empty:
      return "said empty, was not";
    case Shape::overtaken:
      return "overtaken in a queue";
    case Shape::held_by_two:
      return "two held one lock";
    case Shape::wrong_order:
      return "elements in a wrong order";
    case Shape::stale_token:
    case Shape::unexplained:
      return "impossible order";
  }
  return "?";
}

std::string_view name_of(BrokenBank::Kind kind) {
  switch (kind) {
    case BrokenBank::Kind::not_balances:
      return "no balances";
    case BrokenBank::Kind::unknown_account:
      return "unknown account";
    case BrokenBank::Kind::wrong_total:
      return "wrong total";
    case BrokenBank::Kind::negative_balance:
      return "negative balance";
  }
  return "?";
}

// Whether two findings of this check are different failures if their details differ. They are not
// for most checks: one defect shows as a stale read in one run and as a lost write in a smaller
// one.
bool is_identified_by_detail(const Finding& finding) {
  const std::string& check = finding.check;
  if (check == checks::recovery) {
    return finding.detail.starts_with(failed_start_name) && finding.detail != failed_start_name;
  }
  return check == checks::invariants || check == checks::crashes || check == checks::assertions;
}

}  // namespace

std::string Finding::name() const {
  if (detail.empty()) return check;
  return check == checks::invariants ? detail : check + ": " + detail;
}

std::vector<Finding> findings_of(const JudgedRun& run) {
  std::vector<Finding> findings;
  for (const BrokenInvariant& broken : run.record.broken_invariants) {
    findings.push_back({std::string(checks::invariants), broken.property});
  }
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity != Validity::invalid || verdict.checker == checks::invariants) continue;
    if (const CrashList* failures = failures_of(verdict.checker, run.record)) {
      auto position = verdict.checker == checks::crashes ? findings.begin() : findings.end();
      for (const Crash& failure : failures->distinct) {
        position = findings.insert(position, {verdict.checker, failure.identity}) + 1;
      }
      continue;
    }
    std::string detail;
    if (const auto* evidence = std::get_if<NotLinearizable>(&verdict.evidence)) {
      detail = name_of(recognise(*evidence, run.history.operations()).shape);
    }
    if (const auto* evidence = std::get_if<BrokenBank>(&verdict.evidence)) {
      detail = name_of(evidence->first.kind);
    }
    if (const auto* evidence = std::get_if<NotCausal>(&verdict.evidence)) {
      detail = evidence->pattern;
    }
    const auto* transactions = std::get_if<NotIsolated>(&verdict.evidence);
    if (transactions != nullptr && !transactions->anomalies.empty()) {
      detail = transactions->anomalies.front().name;
    }
    if (verdict.checker == checks::recovery && run.record.recovery) {
      detail = recovery_failure(*run.record.recovery);
    }
    // That nodes do not agree has one name, whether seen inside them or in final reads.
    const auto* broken = std::get_if<BrokenProperties>(&verdict.evidence);
    if (broken != nullptr && verdict.checker != checks::convergence) {
      detail = broken->counts.front().first;
    }
    findings.push_back({verdict.checker, std::move(detail)});
  }
  return findings;
}

std::vector<std::string> finding_names(const JudgedRun& run) {
  std::vector<std::string> names;
  for (const Finding& finding : findings_of(run)) names.push_back(finding.name());
  return names;
}

std::optional<Finding> failure_of(std::span<const Finding> findings) {
  if (findings.empty()) return std::nullopt;
  const auto seen = std::ranges::find_if(findings, [](const Finding& one) {
    return one.check != checks::invariants && !checks::is_about_liveness(one.check);
  });
  const bool is_invariant = findings.front().check == checks::invariants;
  Finding failure = seen != findings.end() ? *seen
                    : is_invariant         ? findings.front()
                                           : findings.back();
  if (!is_identified_by_detail(failure)) failure.detail.clear();
  return failure;
}

bool shows_failure(std::span<const Finding> findings, const Finding& failure) {
  return std::ranges::any_of(findings, [&](const Finding& one) {
    return one.check == failure.check && (failure.detail.empty() || one.detail == failure.detail);
  });
}

}  // namespace faultrig
