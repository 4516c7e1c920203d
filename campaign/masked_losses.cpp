#include "campaign/masked_losses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "campaign/trial_history.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/history/quoted_integer.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/transfers.hpp"
#include "experiment/suspicion.hpp"
#include "reports/words.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

constexpr std::uint64_t min_unknown_outcomes = 3;
constexpr std::chrono::milliseconds short_control_length = std::chrono::seconds(8);
constexpr std::chrono::milliseconds max_length_without_faults = std::chrono::minutes(5);
constexpr int max_runs_with_late_dequeues = 3;  // each repeats the faults of another run

// The kinds of control run. Each completes the words "a control run".
constexpr std::string_view no_faults_kind = "without faults";
constexpr std::string_view lost_replies_kind = "with only lost replies";
constexpr std::string_view reply_bursts_kind = "with short bursts of lost replies";
constexpr std::string_view one_way_kind = "with lost replies to one-way transfers";
constexpr std::string_view funded_kind = "whose transfers all have funds";
constexpr std::string_view funded_kills_kind = "with the same kills and funded transfers";
constexpr std::string_view funded_replies_kind = "with lost replies and funded transfers";
constexpr std::string_view late_dequeues_kind = "that dequeues only after healing";

constexpr const char* advice_on_waits =
    "; it had unknown outcomes too, so raise --timeout if requests wait, as in long polling";

struct LossControl {
  std::string_view kind;
  RunPlan plan;
  int max_runs = 1;
};

// Counts the indeterminate updates that have no unique value. A history does not show which of them
// took effect.
std::uint64_t unknown_anonymous_updates(const RunResult& result) {
  const char* const kind = result.workload == "counter" ? "add"
                           : result.workload == "bank"  ? "transfer"
                           : result.workload == "queue" ? "dequeue"
                                                        : "";
  const auto counts = result.operations.find(kind);
  // If none has succeeded, the run has no verdict that a control could change.
  return counts == result.operations.end() || counts->second.ok == 0 ? 0 : counts->second.info;
}

// Whether several elements of a queue are missing that unknown dequeues may have taken.
bool has_unaccounted_elements(const History& history) {
  std::set<Value> missing;
  for (const Operation& one : history.operations()) {
    if (one.f == "enqueue" && one.outcome == Outcome::ok) missing.insert(one.input);
  }
  for (const Operation& one : history.operations()) {
    if (one.f == "dequeue") missing.erase(unquoted_integer(one.output));
  }
  return missing.size() >= min_unknown_outcomes;
}

// Whether several keys showed a value more than a second after it was deleted.
bool shows_deleted_values(const History& history) {
  constexpr std::size_t min_keys = 3;
  constexpr Duration min_delay = std::chrono::seconds(1);
  struct Key {
    std::set<Value> written;
    std::map<Value, Time> deleted;
  };
  std::map<std::optional<Value>, Key> keys;
  std::set<std::optional<Value>> stale_keys;
  for (const Operation& one : history.operations()) {
    if (one.outcome != Outcome::ok) continue;
    Key& key = keys[one.key];
    if (one.f == "write") {
      key.written.insert(one.input);
    } else if (one.f == "delete") {
      for (const Value& value : std::exchange(key.written, {}))
        key.deleted[value] = one.complete_time.value_or(one.invoke_time);
    } else if (const auto deleted = key.deleted.find(one.output);
               deleted != key.deleted.end() && one.invoke_time > deleted->second + min_delay) {
      stale_keys.insert(one.key);
    }
  }
  return stale_keys.size() >= min_keys;
}

// Lost replies between services make one repeat an update, but leave few outcomes unknown. Returns
// nothing if the plan has no link faults.
std::optional<RunPlan> with_lost_replies(RunPlan plan, const Value::List& links) {
  const auto is_link_fault = [](const Options& step) {
    return step.text("fault", "").starts_with("link-");
  };
  if (links.empty() || std::ranges::none_of(plan.fault_script, is_link_fault)) return std::nullopt;
  plan.duration = std::min(plan.duration, short_control_length);
  plan.keep_last = {};
  plan.fault_script.clear();
  Options& step = plan.fault_script.emplace_back("", "nemesis.script");
  step.set("fault", "link-lost-reply");
  step.set("links", links);
  step.set("at_ms", plan.duration.count() / 4);
  step.set("for_ms", plan.duration.count() * 3 / 4);
  return plan;
}

// Replaces the plan's only fault by many short ones. A connection that hangs can hold a lock and
// stall all others; here it is soon freed, and the clients wait for that.
RunPlan in_short_bursts(RunPlan plan) {
  constexpr std::int64_t burst_ms = 150, period_ms = 250;
  Options step = plan.fault_script.front();
  step.set("for_ms", burst_ms);
  plan.fault_script.clear();
  const std::int64_t end_ms = plan.duration.count();
  for (std::int64_t at_ms = end_ms / 4; at_ms + burst_ms < end_ms; at_ms += period_ms) {
    step.set("at_ms", at_ms);
    plan.fault_script.push_back(step);
  }
  plan.timeout = std::max<std::chrono::milliseconds>(plan.timeout, std::chrono::seconds(5));
  return plan;
}

// Repeated transfers in all directions mostly cancel out. These add up in one account. They are few
// and small, so that the others do not run out of money.
RunPlan with_one_way_transfers(RunPlan plan) {
  constexpr std::int64_t min_rate = 2, max_rate = 100;
  const std::int64_t transfers =
      options_of_workload("bank", plan.workload_options).integer("total") / 2;
  const std::int64_t seconds = std::max<std::int64_t>(1, plan.duration / std::chrono::seconds(1));
  const auto rate = static_cast<int>(std::clamp(transfers / seconds, min_rate, max_rate));
  plan.rate = plan.rate == 0 ? rate : std::min(plan.rate, rate);
  plan.given.emplace_back(&RunPlan::rate);
  plan.workload_options.set("one_way", true);
  plan.workload_options.set("funded", false);
  plan.workload_options.set("max_transfer", 1);
  plan.workload_options.set("load", "steady");
  return plan;
}

std::vector<LossControl> loss_controls_for(const Trial& trial, const RunPlan& plain,
                                           const Value::List& links) {
  RunPlan plan = plain;
  plan.duration = std::min(plan.duration, short_control_length);
  plan.keep_last = {};
  plan.fault_script.clear();
  std::vector<LossControl> controls = {{no_faults_kind, plan}};
  // A bug may begin only after a while.
  controls.front().plan.duration = std::min(plain.duration, max_length_without_faults);

  if (const std::optional<RunPlan> lossy = with_lost_replies(plain, links)) {
    plan = *lossy;
    controls.push_back({lost_replies_kind, plan});
    controls.push_back({reply_bursts_kind, in_short_bursts(plan)});
    if (plan.workload == "bank" && plan.workload_options.boolean("check_transfers", false)) {
      controls.push_back({one_way_kind, with_one_way_transfers(in_short_bursts(plan))});
    }
  }
  if (plain.workload == "queue" && plain.keep_last.count() == 0 &&
      plain.workload_options.boolean("drain", true) &&
      analyze_history(trial, has_unaccounted_elements)) {
    controls.push_back({late_dequeues_kind, plain, max_runs_with_late_dequeues});
    controls.back().plan.workload_options.set("dequeue_weight", 0);
  }
  return controls;
}

// A control run may well show too little activity or too few faults.
bool is_undecided_check(const Verdict& verdict) {
  return verdict.validity == Validity::unknown && verdict.checker != checks::activity &&
         verdict.checker != checks::faults;
}

// Returns why a control run's own load may explain its finding, or an empty string.
std::string why_load_may_explain(const Finding& finding, std::string_view kind, RunPlan plan,
                                 const MakeControlRun& make) {
  const bool has_backlog = kind == late_dequeues_kind && finding.check == "total-queue";
  if (!has_backlog && kind != one_way_kind) return "";
  plan.fault_script.clear();
  const Trial run = make(std::move(plan), "with the same load and no faults");
  if (const std::string why = why_unfinished(run); !why.empty()) {
    return "its repetition without faults did not finish: " + why;
  }
  if (std::ranges::count(run.result.findings, finding.name(), &Finding::name) == 0) return "";
  if (!has_backlog) return "so did one without faults; check what a transfer of 1 does";
  return "so did one without faults; if the queue has a size limit or an expiry time, raise it";
}

// Returns what a control run with funded transfers means for `trial`.
ControlResult funded_result(const Trial& trial, Trial run, std::string_view kind) {
  const auto reason = [&](const std::string& outcome) {
    return fmt::format(
        "lost transfers can hide among those without funds, and a control run {} {}{}", kind,
        outcome, pointer_to_control(trial, run));
  };
  const std::string check(checks::activity);
  if (run.result.validity == Validity::invalid) {
    const Finding finding = run.result.findings.front();
    // A bank may ignore transfers of 1 on purpose, or reorder a large batch.
    const bool has_lost = finding.check == TransfersChecker::verdict_name;
    return {reason(has_lost ? "lost or repeated some"
                            : fmt::format("showed `{}`", shown(finding.name()))),
            check, std::move(run), !has_lost && kind == funded_kind};
  }
  if (const std::string why = why_unfinished(run); !why.empty()) {
    return {reason("did not finish: " + why), check};
  }
  const Verdict* const suspicion = suspicion_in(run.result.verdicts);
  if (suspicion == nullptr || suspicion->checker != TransfersChecker::verdict_name) return {};
  return {reason("points to a bug: " + suspicion->reasons.front()), check};
}

}  // namespace

bool MaskedLossControls::take_turn(const std::string& workload, std::string_view kind,
                                   int max_runs) {
  const std::lock_guard lock(mutex_);
  return ++runs_[{workload, std::string(kind)}] <= max_runs;
}

ControlResult MaskedLossControls::check(const Trial& trial, const RunPlan& plain,
                                        const Value::List& links, const MakeControlRun& make) {
  ControlResult result = check_funded_transfers(trial, plain, links, make);
  if (result.reason.empty()) result = check_deleted_values(trial, plain, make);
  return result.reason.empty() ? check_unknown_outcomes(trial, plain, links, make) : result;
}

ControlResult MaskedLossControls::check_funded_transfers(const Trial& trial, RunPlan plan,
                                                         const Value::List& links,
                                                         const MakeControlRun& make) {
  Options& options = plan.workload_options;
  if (plan.workload != "bank" || trial.result.validity != Validity::valid ||
      !options.boolean("check_transfers", false) || !options.boolean("final_reads", true) ||
      options.boolean("funded", false)) {
    return {};
  }
  const bool was_checked = std::ranges::count(trial.result.verdicts, TransfersChecker::verdict_name,
                                              &Verdict::checker) > 0;
  if (was_checked && (options.boolean("may_overdraw", false) ||
                      !analyze_history(trial, may_have_ignored_transfers))) {
    return {};
  }
  plan.keep_last = {};
  options.set("one_way", false);
  options.set("funded", true);
  options.set("max_transfer", 1);
  if (take_turn(plan.workload, funded_kind, 1)) {
    RunPlan calm = plan;
    calm.duration = std::min(plan.duration, max_length_without_faults);
    calm.fault_script.clear();
    ControlResult result = funded_result(trial, make(std::move(calm), funded_kind), funded_kind);
    if (!result.reason.empty()) return result;
  }
  if (const std::optional<RunPlan> lossy = with_lost_replies(plan, links);
      lossy && take_turn(plan.workload, funded_replies_kind, 1)) {
    ControlResult result = funded_result(trial, make(in_short_bursts(*lossy), funded_replies_kind),
                                         funded_replies_kind);
    if (!result.reason.empty()) return result;
  }
  // Other faults would mostly add unknown outcomes.
  std::set<std::string> kills;
  for (const FaultRecord& fault : trial.run.record.faults) {
    if (fault.took_effect && fault.kills_nodes()) kills.insert(fault.kind);
  }
  std::erase_if(plan.fault_script,
                [&](const Options& step) { return !kills.contains(step.text("fault", "")); });
  if (plan.fault_script.empty() || plan.duration > max_length_without_faults ||
      !take_turn(plan.workload, funded_kills_kind, 1)) {
    return {};
  }
  return funded_result(trial, make(std::move(plan), funded_kills_kind), funded_kills_kind);
}

ControlResult MaskedLossControls::check_deleted_values(const Trial& trial, RunPlan plan,
                                                       const MakeControlRun& make) {
  const RunRecord& record = trial.run.record;
  const auto restarts = [](const FaultRecord& fault) {
    return fault.took_effect && fault.kills_nodes();
  };
  if (plan.workload != "delete" || trial.result.validity != Validity::valid ||
      is_scripted(record.plan) || !plan.workload_script.empty() ||
      std::ranges::none_of(record.faults, restarts) ||
      !analyze_history(trial, shows_deleted_values) ||
      !take_turn(plan.workload, no_faults_kind, 1)) {
    return {};
  }
  plan.duration = std::min(plan.duration, short_control_length);
  plan.keep_last = {};
  plan.fault_script.clear();
  return result_of_control(
      trial, make(std::move(plan), no_faults_kind),
      fmt::format(
          "reads showed deleted values, which a restart may have cleared, and a control run {}",
          no_faults_kind));
}

ControlResult MaskedLossControls::check_unknown_outcomes(const Trial& trial, const RunPlan& plain,
                                                         const Value::List& links,
                                                         const MakeControlRun& make) {
  const RunPlan& plan = trial.run.record.plan;
  if (trial.run.record.faults.empty()) {  // it serves as that control run itself
    take_turn(plan.workload, no_faults_kind, 1);
    return {};
  }
  const auto shows_nothing = [](const Verdict& verdict) {
    return verdict.why.cause == UnknownCause::nothing_shown;
  };
  const auto blames_setup = [](const Verdict& verdict) {
    return verdict.why.subject == suspect_setup;
  };
  // No loss is hidden here: every update is missing, and the run says which request to check.
  if (std::ranges::any_of(trial.result.verdicts, shows_nothing) &&
      std::ranges::any_of(trial.result.verdicts, blames_setup)) {
    return {};
  }
  const std::uint64_t unknown = unknown_anonymous_updates(trial.result);
  if (is_scripted(plan) || !plan.workload_script.empty() || unknown < min_unknown_outcomes) {
    return {};
  }
  const std::string updates =
      counted(unknown, plan.workload == "queue" ? "dequeue" : "update") + " with unknown outcomes";
  ControlResult warning;
  bool is_last_control_masked = false;
  for (const auto& [kind, control, max_runs] : loss_controls_for(trial, plain, links)) {
    if ((kind == reply_bursts_kind || kind == one_way_kind) && !is_last_control_masked) continue;
    if (!take_turn(plan.workload, kind, max_runs)) continue;
    Trial run = make(control, kind);
    is_last_control_masked = unknown_anonymous_updates(run.result) >= min_unknown_outcomes;
    if (run.result.validity == Validity::invalid) {
      const Finding finding = run.result.findings.front();
      const std::string doubt = why_load_may_explain(finding, kind, control, make);
      std::string reason = fmt::format("a control run {} showed `{}`", kind, shown(finding.name()));
      if (!doubt.empty()) {
        reason += ", but " + doubt;
      } else if (!checks::is_about_liveness(finding.check) && finding.check != checks::crashes) {
        reason += fmt::format(", which {} can hide in this run", updates);
      }
      reason += pointer_to_control(trial, run);
      return {reason, finding.check, std::move(run), doubt.empty()};
    }
    const std::string lead = fmt::format("{} may hide losses, and a control run {}", updates, kind);
    if (const std::string why = why_unfinished(run); !why.empty()) {
      return {fmt::format("{} did not finish: {}", lead, why), std::string(checks::activity)};
    }
    if (run.result.validity == Validity::unknown &&
        suspicion_in(trial.result.verdicts) != nullptr) {
      // The run's own reason is the clearer one. If it needs no fault, more runs would repeat it.
      if (kind == no_faults_kind && suspicion_in(run.result.verdicts) != nullptr) break;
      continue;
    }
    const Verdict* const suspicion = suspicion_in(run.result.verdicts);
    if (suspicion != nullptr && is_undecided_check(*suspicion)) {
      const bool may_wait = kind == no_faults_kind && is_last_control_masked;
      return {fmt::format("a control run {} points to a bug or a setup mistake: {}{}{}", kind,
                          run.result.reason(), may_wait ? advice_on_waits : "",
                          pointer_to_control(trial, run)),
              std::string(checks::activity)};
    }
    if (std::ranges::any_of(run.result.verdicts, is_undecided_check)) {
      warning.reason = fmt::format("{} had no verdict: {}", lead, run.result.reason());
    }
  }
  return warning;
}

}  // namespace faultrig
