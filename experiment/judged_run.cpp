#include "experiment/judged_run.hpp"

#include <algorithm>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/findings.hpp"
#include "experiment/availability.hpp"
#include "experiment/challenges.hpp"
#include "experiment/evidence.hpp"
#include "experiment/leader_faults.hpp"
#include "experiment/missed_rate.hpp"
#include "experiment/service_limits.hpp"
#include "workloads/lua/scripted_checker.hpp"

namespace faultrig {
namespace {

// What a node does that looks at more than it is handed is no fault of the system that it is to be.
void doubt_fickle_nodes(const RunRecord& record, Judgement& judgement) {
  for (const NodeRecord& node : record.nodes) {
    if (!node.end_causes.contains(EndCause::differing_answers)) continue;
    const std::string& how = node.deaths.empty() ? node.down_at_end : node.deaths.back();
    doubt_anomalies(node.name + " is not deterministic: " + how, judgement);
    return;
  }
}

// Final requests that a node declines for a reason show too little, but not that it is unavailable.
void note_declined_final_reads(JudgedRun& run) {
  const auto is_declined = [&](const Operation& operation) {
    return operation.invoke_time >= run.record.healed.value_or(Time::max()) &&
           operation.outcome == Outcome::fail && is_answered(operation);
  };
  for (Verdict& verdict : run.judgement.verdicts) {
    if (verdict.checker != checks::faults || verdict.reasons.size() != 1 ||
        verdict.why.cause != UnknownCause::no_recovery) {
      continue;
    }
    if (std::ranges::any_of(run.history.operations(), is_declined)) {
      verdict.why = {UnknownCause::no_success, "final read"};
    }
  }
}

// What the plan asks beside the promise of its workload.
void judge_goals(JudgedRun& run) {
  const RunPlan& plan = run.record.plan;
  const auto add = [&](Verdict verdict) {
    doubt_if_rate_was_missed(run.record, verdict);
    run.judgement.validity = worst(run.judgement.validity, verdict.validity);
    run.judgement.verdicts.push_back(std::move(verdict));
  };
  if (!plan.limits.empty()) {
    add(judge_service_limits(read_service_limits(plan.limits), run.history.operations(),
                             run.record));
  }
  if (!run.record.main_ended || run.history.operations().empty()) return;
  if (!plan.availability.empty()) {
    add(judge_availability(run, availability_in(plan.availability).value_or(0)));
  }
  if (plan.challenge.empty()) return;
  const Challenge& challenge = challenge_called(plan.challenge, place_of(plan, "check.challenge"));
  if (challenge.messages > 0) add(judge_challenge(run, challenge));
}

}  // namespace

JudgedRun judge_run(RunRecord record, History history, const Workload& workload) {
  JudgedRun run{std::move(record), std::move(history), {}, {}, {}};
  run.corrected_faults =
      review_leader_faults(run.record, run.history.operations(), *workload.codec);
  run.judgement = judge(run.history, workload.checkers, budget_of(run.record.plan), &run.record);
  run.service = judge_evidence(run.history, *workload.codec, run.record, run.judgement);
  doubt_losses_before_final_reads(run.record, run.judgement);
  note_declined_final_reads(run);
  doubt_fickle_nodes(run.record, run.judgement);
  judge_goals(run);
  if (const ScriptedJudge* const scripted = scripted_judge_of(workload.checkers)) {
    run.figures = scripted->figures();
    run.limits = scripted->limits();
  }
  return run;
}

void doubt_losses_before_final_reads(const RunRecord& record, Judgement& judgement) {
  if (record.interrupted.empty() && record.environment_error.empty()) return;
  const auto may_be_late = [](const BrokenProperties::Finding& finding) {
    return (finding.property == "lost" || finding.property == "vanished") &&
           std::ranges::none_of(finding.operations, is_final_read);
  };
  judgement.validity = judgement.verdicts.empty() ? Validity::unknown : Validity::valid;
  for (Verdict& verdict : judgement.verdicts) {
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    // A linearizable set has an option after this name, and may never be late.
    if (broken != nullptr && broken->stands_alone_for == "set-full" &&
        std::ranges::all_of(broken->findings, may_be_late)) {
      verdict.validity = Validity::unknown;
      verdict.reasons = {
          "the run ended before its final reads, so the elements that its last reads lack may only "
          "be late"};
      verdict.why = {UnknownCause::cut_short};
      verdict.evidence = {};
    }
    judgement.validity = worst(judgement.validity, verdict.validity);
  }
}

void doubt_anomalies(const std::string& why, Judgement& judgement) {
  judgement.validity = Validity::unknown;
  for (Verdict& verdict : judgement.verdicts) {
    if (verdict.validity != Validity::invalid) continue;
    verdict.validity = Validity::unknown;
    verdict.reasons.insert(verdict.reasons.begin(), why);
    verdict.why = {UnknownCause::not_deterministic};
    verdict.evidence = {};
  }
}

CheckBudget budget_of(const RunPlan& plan) {
  return {plan.check_steps, static_cast<std::size_t>(plan.check_bytes), plan.check_threads};
}

}  // namespace faultrig
