#include "experiment/checked_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/applications.hpp"
#include "checkers/invariants/findings.hpp"
#include "checkers/strings.hpp"
#include "experiment/challenges.hpp"
#include "experiment/early_final_reads.hpp"
#include "experiment/evidence.hpp"
#include "experiment/final_agreement.hpp"
#include "experiment/late_updates.hpp"
#include "experiment/leader_faults.hpp"
#include "experiment/misplaced_data.hpp"
#include "experiment/service_limits.hpp"
#include "experiment/suspicion.hpp"
#include "harness/run/remaining_rows.hpp"
#include "harness/run/service.hpp"
#include "workloads/lua/scripted_checker.hpp"

namespace faultrig {
namespace {

// What a node does that looks at more than it is handed is no fault of the system that it is to be.
void doubt_fickle_nodes(const RunRecord& record, Judgement& judgement) {
  for (const NodeRecord& node : record.nodes) {
    if (!node.end_causes.contains(EndCause::differing_answers)) continue;
    const std::string& how = node.deaths.empty() ? node.down_at_end : node.deaths.back();
    downgrade_anomalies(node.name + " is not deterministic: " + how, judgement);
    return;
  }
}

// The node then got errors that no fault explains. The texts are those of live/disk/node_disk.cpp.
void doubt_run_on_failed_disk(const RunRecord& record, Judgement& judgement) {
  const auto is_about_disk = [](const std::string& message) {
    return strings::contains_any(message, {"cannot reach the disk of", "cannot use the disk of"});
  };
  if (judgement.validity == Validity::invalid && record.environment_error &&
      (is_about_disk(record.environment_error->message) ||
       std::ranges::any_of(record.warnings, is_about_disk))) {
    downgrade_anomalies("faultrig's own disk failed, which may have caused this", judgement,
                        UnknownCause::undecided);
  }
}

// If `client.refusals` lists the redirect that follows a success, no update seems to work, and the
// setup error says so.
void doubt_misread_redirects(const RunRecord& record, Judgement& judgement) {
  if (!record.environment_error) return;
  const auto is_redirected = [](const BrokenProperties::Finding& finding) {
    return finding.property == "applied-but-rejected" && !finding.operations.empty() &&
           http_status_in(finding.operations.front().error.value_or("")) / 100 == 3;
  };
  const auto is_explained = [&](const Verdict& verdict) {
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    return verdict.validity != Validity::invalid ||
           (broken != nullptr && std::ranges::all_of(broken->findings, is_redirected));
  };
  if (judgement.validity != Validity::invalid ||
      !std::ranges::all_of(judgement.verdicts, is_explained))
    return;
  downgrade_anomalies(
      "redirected requests took effect; move their status from `client.refusals` to `client.done`",
      judgement, UnknownCause::undecided);
}

// A server may apply a part of a request that it rejects, as by making a row with default values.
void doubt_effects_of_wrong_requests(JudgedRun& run, const Workload& workload) {
  const auto& error = run.record.environment_error;
  if (run.judgement.validity != Validity::invalid || !error ||
      !strings::contains(error->message, "before any fault, and never worked")) {
    return;
  }
  const auto is_successful_update = [](const Operation& one) {
    return one.outcome == Outcome::ok && one.f != "read" && one.f != "dequeue";
  };
  const auto is_about_data = [&](const Verdict& verdict) {
    return verdict.validity != Validity::invalid ||
           std::ranges::any_of(workload.checkers,
                               [&](const auto& one) { return one->name() == verdict.checker; });
  };
  const auto is_rejected_update = [&](const Operation& one) {
    return one.f != "read" && strings::contains(error->message, fmt::format("the `{}` ", one.f));
  };
  if (std::ranges::any_of(run.history.operations(), is_successful_update) ||
      std::ranges::none_of(run.history.operations(), is_rejected_update) ||
      !std::ranges::all_of(run.judgement.verdicts, is_about_data)) {
    return;
  }
  downgrade_anomalies("the rejected requests may have changed the data", run.judgement,
                      UnknownCause::undecided);
}

// Whether broken invariants of this kind are the run's only anomalies.
bool breaks_only(bool (*is_of_kind)(const BrokenInvariant&), const RunRecord& record,
                 const Judgement& judgement) {
  const auto is_explained = [](const Verdict& verdict) {
    return verdict.validity != Validity::invalid || verdict.checker == checks::invariants;
  };
  return !record.broken_invariants.empty() &&
         std::ranges::all_of(record.broken_invariants, is_of_kind) &&
         std::ranges::all_of(judgement.verdicts, is_explained);
}

void doubt_invariants_that_never_held(const RunRecord& record, Judgement& judgement) {
  const auto precedes_load = [](const BrokenInvariant& broken) {
    return broken.what.ends_with("so check the initial data and the query");
  };
  if (!breaks_only(precedes_load, record, judgement)) return;
  downgrade_anomalies("an invariant never held, so no request or fault has broken it", judgement,
                      UnknownCause::undecided);
}

// If no work was ever seen, rows that remain say as little as the requests that are missing.
void doubt_backlog_without_work(const RunRecord& record, Judgement& judgement) {
  const auto is_backlog = [](const BrokenInvariant& broken) { return remaining_rows(broken) > 0; };
  const auto saw_no_work = [](const Verdict& verdict) {
    return verdict.checker == checks::activity
               ? verdict.why.cause == UnknownCause::nothing_shown
               : std::ranges::count(verdict.reasons, no_effect_seen) > 0;
  };
  if (!breaks_only(is_backlog, record, judgement) ||
      std::ranges::none_of(judgement.verdicts, saw_no_work)) {
    return;
  }
  downgrade_anomalies(
      "an eventual invariant never held, but no work was seen either; check that every "
      "worker runs, and try the requests with faultrig try",
      judgement, UnknownCause::undecided);
}

// A command such as `curl` exits with 0 whatever the response. The node has then lost its data
// while it was still a member.
void doubt_failed_membership_command(const RunRecord& record, Judgement& judgement) {
  if (judgement.validity != Validity::invalid || !record.plan.has_own_manifest()) return;
  for (const char* change : {"left", "joined"}) {
    std::vector<const FaultEvidence*> responses;
    for (const FaultRecord& fault : record.faults) {
      for (const FaultEvidence& evidence : fault.evidence) {
        if (evidence.what.starts_with(change)) responses.push_back(&evidence);
      }
    }
    const auto is_error = [](const FaultEvidence* response) {
      return strings::contains_any(
          strings::lower_case(response->what),
          {"not found", "not allowed", "html>", "usage:", "unknown command", ": error", ": err ",
           "{\"error\":\"", "{\"error\": \"", "unauthorized", "forbidden", "bad request"});
    };
    if (responses.empty() || !std::ranges::all_of(responses, is_error)) continue;
    return downgrade_anomalies(
        fmt::format("a command under [membership] exited with 0, but seems to have failed ({}); it "
                    "must succeed only if the change was made",
                    printable(to_text(*responses.front()), 240)),
        judgement, UnknownCause::undecided);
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

// A run that is unknown for lack of useful reads, or of any update, quotes the error that those
// mostly got instead.
void quote_usual_error(JudgedRun& run) {
  constexpr std::size_t min_errors = 10;
  if (run.record.simulation || !run.record.plan.has_own_nodes()) return;
  const auto is_read = [](const Operation& one) { return one.f == "read" || one.f == "dequeue"; };
  const bool has_update = std::ranges::any_of(run.history.operations(), [&](const Operation& one) {
    return !is_read(one) && one.outcome == Outcome::ok;
  });
  const bool lacks_updates = !has_update && !std::ranges::all_of(run.history.operations(), is_read);
  for (Verdict& verdict : run.judgement.verdicts) {
    const bool is_final = verdict.why.cause == UnknownCause::no_recovery;
    // The run's headline may be any of several that follow from the failed updates.
    const bool quotes_update = lacks_updates && !is_final && !run.record.environment_error &&
                               (verdict.checker == checks::activity ||
                                std::ranges::count(verdict.reasons, no_effect_seen) > 0);
    if (verdict.validity != Validity::unknown || verdict.reasons.empty() ||
        (!quotes_update && (verdict.reasons.size() != 1 ||
                            (!is_final && verdict.why.cause != UnknownCause::nothing_shown)))) {
      continue;
    }
    std::map<std::pair<std::string, std::string>, std::size_t> counts;
    std::size_t all = 0;
    for (const Operation& one : run.history.operations()) {
      if (is_final ? one.invoke_time < run.record.healed : is_read(one) == quotes_update) continue;
      ++all;
      if (one.error && !transport_failure_of(*one.error)) ++counts[{one.f, *one.error}];
    }
    for (const auto& [kind, count] : counts) {
      if (count < min_errors || 2 * count <= all) continue;
      verdict.reasons.front() += fmt::format("; {} `{}` requests ended with `{}`", count,
                                             kind.first, printable(error_for_users(kind.second)));
      if (kind.first == "acquire" && is_lock_refusal(kind.second)) {
        verdict.reasons.front() +=
            ", although this run had not used their locks; check the field that holds {key}, and "
            "that the system starts without the locks of an earlier run";
      }
    }
  }
}

// What the plan asks beside the promise of its workload.
void check_goals(JudgedRun& run) {
  const RunPlan& plan = run.record.plan;
  const auto add = [&](Verdict verdict) {
    doubt_if_rate_was_missed(run.record, verdict);
    run.judgement.validity = worst(run.judgement.validity, verdict.validity);
    run.judgement.verdicts.push_back(std::move(verdict));
  };
  if (!plan.limits.empty()) {
    add(check_service_limits(read_service_limits(plan.limits), run.history.operations(),
                             run.record));
  }
  if (!run.record.main_ended || run.history.operations().empty()) return;
  if (!plan.availability.empty()) {
    add(check_availability(run, parse_availability(plan.availability).value_or(0)));
  }
  if (plan.challenge.empty()) return;
  const Challenge& challenge = challenge_named(plan.challenge, place_of(plan, "check.challenge"));
  if (challenge.messages > 0) add(check_challenge(run, challenge));
}

// The repeated drain of a queue gives up long after the last item, unless it reaches its own limit.
bool was_still_draining(const RunRecord& record, std::span<const Operation> operations) {
  if (record.plan.workload != "queue" || !record.main_ended || operations.empty()) return false;
  const Duration within =
      record.plan.workload_options.milliseconds("within_ms", {}, {}, std::chrono::hours(24));
  const Time end = operations.back().invoke_time;
  const auto first = std::ranges::find_if(
      operations, [&](const Operation& one) { return one.invoke_time > *record.main_ended; });
  // A single round ends with an empty queue, soon after its last item.
  constexpr Duration several_rounds = std::chrono::seconds(3);
  return first != operations.end() && end > first->invoke_time + std::max(within, several_rounds) &&
         std::ranges::any_of(operations, [&](const Operation& one) {
           return one.f == "dequeue" && one.outcome == Outcome::ok && !one.output.is_nil() &&
                  one.invoke_time > end - within / 2;
         });
}

// A queue that keeps failing with items inside may be damaged, so a search must not pass over it.
void suspect_undrained_queue(JudgedRun& run) {
  const RunRecord& record = run.record;
  if (record.simulation || !record.recovered || record.interrupted) return;
  const auto verdict = std::ranges::find(run.judgement.verdicts, "total-queue", &Verdict::checker);
  if (verdict == run.judgement.verdicts.end() || verdict->validity != Validity::unknown) return;
  std::size_t failed = 0, succeeded = 0;
  std::string last_error;
  for (const Operation& one : run.history.operations()) {
    if (one.f != "dequeue" || one.invoke_time < *record.recovered) continue;
    ++(one.outcome == Outcome::ok ? succeeded : failed);
    last_error = one.error.value_or(last_error);
  }
  if (failed <= succeeded) return;
  verdict->why = {UnknownCause::undecided, possible_anomaly};
  verdict->reasons.push_back(
      fmt::format("{} of {} dequeues after healing failed, the last with: {}", failed,
                  failed + succeeded, printable(last_error)));
  if (is_timeout(last_error)) {
    verdict->reasons.emplace_back(
        "if a dequeue waits while the queue is empty, make --timeout longer than that wait");
  }
}

}  // namespace

JudgedRun judge_run(RunRecord record, History history, const Workload& workload) {
  JudgedRun run{std::move(record), std::move(history), {}, {}, {}};
  run.history.clear_inputs(early_final_reads(run.history, run.record));
  run.corrected_faults =
      review_leader_faults(run.record, run.history.operations(), *workload.codec);
  run.judgement = judge(run.history, workload.checkers, budget_of(run.record.plan), &run.record);
  run.service = check_evidence(run.history, *workload.codec, run.record, run.judgement);
  downgrade_losses_before_final_reads(run.record, run.history, run.judgement);
  check_final_agreement(run);
  suspect_undrained_queue(run);
  quote_usual_error(run);
  note_declined_final_reads(run);
  doubt_fickle_nodes(run.record, run.judgement);
  doubt_run_on_failed_disk(run.record, run.judgement);
  doubt_misread_redirects(run.record, run.judgement);
  doubt_effects_of_wrong_requests(run, workload);
  doubt_backlog_without_work(run.record, run.judgement);
  doubt_invariants_that_never_held(run.record, run.judgement);
  doubt_failed_membership_command(run.record, run.judgement);
  doubt_run_with_misplaced_data(run, workload);
  check_goals(run);
  if (const ScriptedJudge* const scripted = scripted_judge_of(workload.checkers)) {
    run.figures = scripted->figures();
    run.limits = scripted->limits();
  }
  return run;
}

void downgrade_losses_before_final_reads(const RunRecord& record, const History& history,
                                         Judgement& judgement) {
  const bool is_unfinished =
      was_cut_short(record) || was_still_draining(record, history.operations());
  const RunPlan& plan = record.plan;
  const bool is_set = plan.workload == "set", is_queue = plan.workload == "queue";
  const bool skips_final_reads = plan.has_own_system() && (is_set || is_queue) &&
                                 (!plan.workload_options.boolean("final_reads", true) ||
                                  !plan.workload_options.boolean("drain", true));
  if (!is_unfinished && !skips_final_reads) return;
  const bool lags = skips_final_reads && judgement.validity == Validity::invalid &&
                    (is_set ? shows_adds_late : delivers_items_late)(history.operations());
  const auto may_be_late = [&](const BrokenProperties::Finding& finding) {
    const auto& cited = finding.operations;
    const auto is_on_same_node = [&](const Operation& one) {
      return one.node == cited.back().node && (one.f == "read" || !lags);
    };
    return (finding.property == "lost" || finding.property == "vanished") &&
           std::ranges::none_of(cited, is_final_read) &&
           (is_unfinished || (is_set ? std::ranges::count_if(cited, is_on_same_node) == 1 : lags));
  };
  judgement.validity = judgement.verdicts.empty() ? Validity::unknown : Validity::valid;
  for (Verdict& verdict : judgement.verdicts) {
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    // A linearizable set has an option after this name, and may never be late.
    const bool was_awaited =
        verdict.checker == "total-queue" && (lags || plan.workload_options.has("within_ms"));
    if (broken != nullptr && (broken->stands_alone_for == "set-full" || was_awaited) &&
        std::ranges::all_of(broken->findings, may_be_late)) {
      verdict.validity = Validity::unknown;
      verdict.reasons = {
          !is_unfinished && is_queue
              ? "items arrive with a delay and the queue was not drained, so the missing ones may "
                "only be late; remove `final_reads = false` or `drain = false` to find out"
          : !is_unfinished ? "the last reads lack elements, which may only be late; remove "
                             "`final_reads = false` to find out"
          : was_cut_short(record)
              ? "the run ended before its final reads, so the elements that its last reads "
                "lack may only be late"
              : "items were still arriving when the final dequeues ended, so the missing "
                "ones may only be late; lower --rate, or raise `workload.within_ms`"};
      verdict.why = {UnknownCause::cut_short};
      verdict.evidence = {};
    }
    judgement.validity = worst(judgement.validity, verdict.validity);
  }
}

void downgrade_anomalies(const std::string& why, Judgement& judgement, UnknownCause cause) {
  judgement.validity = Validity::unknown;
  for (Verdict& verdict : judgement.verdicts) {
    if (verdict.validity != Validity::invalid) continue;
    verdict.validity = Validity::unknown;
    verdict.reasons.insert(verdict.reasons.begin(), why);
    verdict.why = {cause, cause == UnknownCause::undecided ? suspect_setup : ""};
    verdict.evidence = {};
  }
}

bool has_anomalies_only_in(const Judgement& judgement,
                           std::initializer_list<std::string_view> checkers) {
  return judgement.validity == Validity::invalid &&
         std::ranges::all_of(judgement.verdicts, [&](const Verdict& verdict) {
           return verdict.validity != Validity::invalid ||
                  std::ranges::count(checkers, verdict.checker) > 0;
         });
}

CheckBudget budget_of(const RunPlan& plan) {
  return {plan.check_steps, static_cast<std::size_t>(plan.check_bytes), plan.check_threads};
}

}  // namespace faultrig
