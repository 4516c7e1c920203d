#include "campaign/controls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <exception>
#include <iterator>
#include <utility>

#include "campaign/branches.hpp"
#include "campaign/campaign.hpp"
#include "campaign/control_result.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/capped_list.hpp"
#include "checkers/promises.hpp"
#include "experiment/suspicion.hpp"
#include "harness/backend_traits.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/remaining_rows.hpp"
#include "harness/run/setup_check.hpp"
#include "reports/words.hpp"
#include "runner/backend.hpp"

namespace faultrig {

enum class ControlKind { without_instruments, without_faults, without_delays };

namespace {

// The maximum number of runs of each kind of control.
constexpr int runs_without_faults = 2;
constexpr int majority_without_delays = 2;  // of three
constexpr int plain_runs_if_faults_are_not_needed = 2;
// A bug that is independent of the instruments recurs with them, yet in none of these runs, at most
// one time in 19.
constexpr int plain_runs_if_faults_are_needed = 4;
// A finding that stays unconfirmed gets another run without instruments when it is seen again.
constexpr int max_reviews = 3;
constexpr std::string_view awaits_controls = "count only once control runs have confirmed them";

// Returns the form of a finding by which it is recognized in other runs.
Finding identity_of(const Finding& finding) { return failure_of({&finding, 1}).value_or(finding); }

std::string describe_instruments(Instruments instruments) {
  if (instruments.untrapped_waits) return "the side effects of clock faults on timeouts";
  if (instruments.trapped_waits) return "trapped waits";
  if (!instruments.stalls) return "fast clocks";
  return instruments.fast_clocks ? "fast clocks and trapped system calls" : "trapped system calls";
}

// A shrinking candidate with a short wait only guides the search; see Reproduction.
bool is_provisional(const Finding& finding, const RunPlan& plan) {
  return checks::is_about_liveness(finding.check) && plan.label == "shrunk" &&
         !confirms_liveness(plan);
}

// A thread that sleeps for too long can stop the work or set off a watchdog, but breaks no rule of
// consistency.
bool may_come_from_hang(const Finding& finding, const RunRecord& record) {
  return checks::is_about_liveness(finding.check) || finding.check == checks::crashes ||
         finding.detail == "late" || is_about_missing_work(finding, record);
}

bool ran_to_completion(const Trial& trial) {
  return !trial.was_cancelled && trial.result.environment_error.empty() &&
         !trial.result.operations.empty();
}

// Removing one kind from a random schedule would change the others, so it becomes a script.
void remove_stalls(RunPlan& plan, const RunRecord& record) {
  if (!is_scripted(plan)) {
    plan.nemesis_options.set("generated", true);
    const Time end = record.main_ended.value_or(record.ready.value_or(Time{}) + plan.duration);
    // The run may have been extended, which a script never is.
    const auto length =
        std::chrono::ceil<std::chrono::milliseconds>(end - record.ready.value_or(Time{}));
    if (length > plan.duration + std::chrono::seconds(1)) plan.duration = length;
    for (const FaultRecord& fault : record.faults) {
      if (!fault.order.is_nil()) plan.fault_script.push_back(repeatable_step(fault, end));
    }
  }
  std::erase_if(plan.fault_script,
                [](const Options& step) { return step.text("fault", "") == "stall"; });
  plan.faults.clear();
  plan.nemesis_options.set("scripted", true);
}

// Returns the plan that repeats the run under the conditions of this control.
RunPlan control_plan(const Trial& trial, ControlKind control) {
  const RunRecord& record = trial.run.record;
  const Instruments instruments = instruments_of(record.plan);
  RunPlan plan = derived_plan(trial.request.plan.value_or(record.plan), "control");
  if (!confirms_liveness(plan)) own_backend_options(plan).set("confirm", true);
  // The system is known to start, so a start that is slower this time must not cost the verdict.
  const auto start = std::chrono::ceil<std::chrono::milliseconds>(record.ready.value_or(Time()));
  if (4 * start > plan.ready && !record.simulation) {
    plan.ready = 4 * start;
    plan.given.emplace_back(&RunPlan::ready);
  }
  if (record.ready && record.main_ended) {  // the run may have been cut short
    const Duration length = *record.main_ended - *record.ready + std::chrono::seconds(5);
    plan.duration = std::min(plan.duration, std::chrono::ceil<std::chrono::milliseconds>(length));
  }
  if (instruments.stalls || control == ControlKind::without_faults) remove_stalls(plan, record);
  if (control == ControlKind::without_faults) plan.fault_script.clear();
  if (control == ControlKind::without_instruments) {
    if (instruments.fast_clocks) own_backend_options(plan).set("speed", 1);
  } else if (instruments.stalls) {
    plan.faults = {"stall"};  // with a script, this traps system calls but never delays them
  }
  return plan;
}

// Downgrades each check in `reasons_by_check` to unknown, unless it has a confirmed finding.
void downgrade_checks(std::vector<Verdict>& verdicts, const std::vector<Finding>& confirmed,
                      const std::map<std::string, std::string>& reasons_by_check) {
  for (Verdict& verdict : verdicts) {
    const auto reason = reasons_by_check.find(verdict.checker);
    if (reason == reasons_by_check.end() ||
        std::ranges::count(confirmed, verdict.checker, &Finding::check) > 0) {
      continue;
    }
    verdict.validity = Validity::unknown;
    verdict.reasons.insert(verdict.reasons.begin(), reason->second);
    verdict.why = {UnknownCause::undecided, unconfirmed_anomaly};
    verdict.evidence = {};
  }
}

void mark_run_unknown(Trial& trial) {
  trial.result.validity = trial.run.judgement.validity = Validity::unknown;
  trial.result.exit_code = exit_code_of(Validity::unknown, trial.run.record);
}

Value::List links_between_services(const TargetManifest& manifest, const RunRecord& record) {
  const auto has_run = [&](const std::string& service) {
    return std::ranges::any_of(record.nodes, [&](const NodeRecord& node) {
      return !replicas_among({node.name}, service).empty();
    });
  };
  Value::List links;
  for (const std::string& text : service_links(manifest)) {
    const std::optional<Link> link = link_from(text);
    if (link && has_run(link->from) && has_run(link->to)) links.emplace_back(text);
  }
  return links;
}

// Makes one control run, and throws what the runner throws. `purpose` completes "a control run
// ...". `doubt` says why a run without a finding needs it.
Trial run_control(Runner& runner, const Trial& trial, RunPlan plan, std::string_view purpose,
                  const Cancellation& cancellation, std::string_view doubt = "") {
  const bool is_stored = trial.request.is_stored;
  if (is_stored && !runner.output().quiet && !doubt.empty()) {
    fmt::print(stderr, "{}, so next is a control run {}\n", doubt, purpose);
  } else if (is_stored && !runner.output().quiet) {
    fmt::print(stderr, "checking the finding with a control run {}\n", purpose);
  }
  return runner.run({.seed = trial.request.seed,
                     .plan = std::move(plan),
                     .is_stored = is_stored,
                     .control_of = trial.folder},
                    cancellation);
}

// Returns a function that makes control runs whose own findings count. An error makes one unknown.
auto checked_controls(Runner& runner, const Trial& trial, const Cancellation& cancellation,
                      std::string_view doubt = "") {
  return [&, doubt](RunPlan plan, std::string_view kind) {
    Trial control{.request = {}};
    try {
      control = run_control(runner, trial, std::move(plan), kind, cancellation, doubt);
      ignore_goals(control.result);  // goals apply to the full plan, not to this run
      control.result.ignore(limits_verdict);
    } catch (const std::exception& error) {
      control.result.validity = Validity::unknown;
      control.result.environment_error = error.what();
    }
    return control;
  };
}

}  // namespace

Instruments instruments_of(const RunPlan& plan) {
  return {clock_speed(plan) > 1, std::ranges::count(fault_words(plan), "stall") > 0};
}

void note_pending_controls(Trial& trial) {
  RunRecord& record = trial.run.record;
  const Instruments instruments = instruments_of(record.plan);
  if (trial.result.validity != Validity::invalid || !instruments.any()) return;
  record.warnings.push_back(
      fmt::format("findings under {} {}", describe_instruments(instruments), awaits_controls));
}

// One finding under review.
struct ControlRuns::Case {
  Finding finding;
  bool was_suspected = false;  // the same instruments explained it in an earlier review
  bool is_confirmed = false;
  bool is_complete = true;  // all the control runs that it needed were completed
  std::string reason = {};  // why it is confirmed or unconfirmed
};

// The control runs of one run. Its findings share them, and each is made when it is first needed.
class ControlRuns::Examination {
 public:
  Examination(const ControlRuns& controls, const Trial& trial)
      : controls_(controls),
        trial_(trial),
        suspects_(controls.suspects_in(trial)),
        instruments_(describe_instruments(suspects_)) {}

  // Confirms the finding or leaves it unconfirmed, by the rules in controls.hpp.
  void decide(Case& subject) {
    if (recurs_without_instruments(subject, 1) || subject.was_suspected) return;
    const std::vector<FaultRecord>& faults = trial_.run.record.faults;
    const auto is_stall = [](const FaultRecord& fault) { return fault.kind == "stall"; };
    std::string suspicion;
    int plain_runs = plain_runs_if_faults_are_not_needed;
    if (faults.empty()) {
      suspicion = fmt::format("it appeared with {} and no faults", instruments_);
    } else if (!suspects_.untrapped_waits && fails_without_faults(subject)) {
      suspicion = fmt::format("the system also failed with {} and no faults", instruments_);
    } else if (!suspects_.trapped_waits && !std::ranges::all_of(faults, is_stall) &&
               mostly_recurs_without_delays(subject)) {
      suspicion = fmt::format("it recurred with {}", instruments_);
      plain_runs = plain_runs_if_faults_are_needed;
    }
    if (suspicion.empty() && subject.is_complete) {
      subject.is_confirmed = true;
      if (suspects_.untrapped_waits) {
        subject.reason = instruments_ + " do not explain it";
        return;
      }
      const bool fails_anyway =
          std::ranges::any_of(runs_[ControlKind::without_faults],
                              [](const Trial& run) { return !run.result.findings.empty(); });
      subject.reason =
          fmt::format("{}, and {} do not explain it",
                      fails_anyway ? "the system also fails without faults" : "it needs the faults",
                      instruments_);
      return;
    }
    if (subject.is_complete && recurs_without_instruments(subject, plain_runs)) return;
    subject.reason = subject.is_complete
                         ? fmt::format("{}, but in none of {} without them", suspicion,
                                       counted(plain_runs, "control run"))
                         : fmt::format(
                               "it appeared with {}, and its control runs could "
                               "not be completed{}",
                               instruments_, error_.empty() ? "" : ": " + error_);
    if (suspects_.untrapped_waits) {
      subject.reason +=
          fmt::format("; use --set {}.trap_waits=true", trial_.run.record.plan.backend);
    }
  }

  std::vector<Trial> take_runs() {
    std::vector<Trial> all;
    for (auto& [control, runs] : runs_) std::ranges::move(runs, std::back_inserter(all));
    return all;
  }

 private:
  bool recurs_without_instruments(Case& subject, int runs) {
    for (int index = 0; index < runs && !subject.is_confirmed; ++index) {
      subject.is_confirmed = shows(subject, ControlKind::without_instruments, index);
    }
    if (subject.is_confirmed) subject.reason = "it recurred without " + instruments_;
    return subject.is_confirmed;
  }

  // An instrument may cause different findings in different runs, so any finding counts here unless
  // it is known to be real.
  bool fails_without_faults(Case& subject) {
    for (int index = 0; index < runs_without_faults && subject.is_complete; ++index) {
      if (shows(subject, ControlKind::without_faults, index)) return true;
      const std::vector<Finding>& others = run(ControlKind::without_faults, index).result.findings;
      if (!std::ranges::all_of(others, [&](const Finding& other) { return is_real(other); })) {
        return true;
      }
    }
    return false;
  }

  bool mostly_recurs_without_delays(Case& subject) {
    int hits = 0, misses = 0;
    while (std::max(hits, misses) < majority_without_delays && subject.is_complete) {
      const bool is_hit = shows(subject, ControlKind::without_delays, hits + misses);
      ++(is_hit ? hits : misses);
    }
    return hits == majority_without_delays;
  }

  bool is_real(const Finding& finding) {
    const Finding failure = identity_of(finding);
    const std::lock_guard lock(controls_.mutex_);
    return controls_.confirmed_.contains(failure.name()) ||
           std::ranges::any_of(runs_[ControlKind::without_instruments], [&](const Trial& plain) {
             return shows_failure(plain.result.findings, failure);
           });
  }

  bool shows(Case& subject, ControlKind control, int index) {
    const Trial& control_run = run(control, index);
    if (shows_failure(control_run.result.findings, identity_of(subject.finding))) return true;
    if (!ran_to_completion(control_run)) subject.is_complete = false;
    return false;
  }

  // Returns run `index` of a control, and makes it if necessary. The next call invalidates the
  // result.
  const Trial& run(ControlKind control, int index) {
    std::vector<Trial>& runs = runs_[control];
    while (std::ssize(runs) <= index) runs.push_back(make(control));
    return runs[static_cast<std::size_t>(index)];
  }

  // An error must not lose the finding, so it only makes the control incomplete.
  Trial make(ControlKind control) {
    if (controls_.cancellation_.is_requested()) {
      error_ = "they were interrupted";
      return {.request = {}, .was_cancelled = true};
    }
    const std::string purpose =
        fmt::format("{} {}{}", control == ControlKind::without_instruments ? "without" : "with",
                    instruments_, control == ControlKind::without_faults ? " and no faults" : "");
    try {
      RunPlan plan = control_plan(trial_, control);
      const bool is_plain = control == ControlKind::without_instruments;
      if (is_plain && (suspects_.untrapped_waits || suspects_.trapped_waits))
        own_backend_options(plan).set("trap_waits", suspects_.untrapped_waits);
      // A node has no clock of its own, and so no trap, unless the plan names a clock fault.
      if (!is_plain && suspects_.trapped_waits) plan.faults = {"clock"};
      Trial control_run =
          run_control(controls_.runner_, trial_, std::move(plan), purpose, controls_.cancellation_);
      if (control_run.was_cancelled) ignore_goals(control_run.result);
      if (!trial_.request.is_stored) control_run.result.ignore(limits_verdict);
      if (!ran_to_completion(control_run)) error_ = why_unfinished(control_run);
      return control_run;
    } catch (const std::exception& error) {
      error_ = error.what();
      return {.request = {}, .was_cancelled = true};
    }
  }

  const ControlRuns& controls_;
  const Trial& trial_;
  Instruments suspects_;
  std::string instruments_;  // in words
  std::map<ControlKind, std::vector<Trial>> runs_;
  std::string error_;  // why the latest incomplete run did not finish
};

Instruments ControlRuns::suspects_in(const Trial& trial) const {
  const RunRecord& record = trial.run.record;
  Instruments suspects = instruments_of(record.plan);
  const BackendTraits backend = traits_of(record.plan.backend);
  const bool can_trap_waits = backend.runs_in_namespaces || backend.runs_in_containers;
  if (suspects.any() || !can_trap_waits) return suspects;
  const auto moved_clock = [](const FaultRecord& one) {
    return one.family == "clock" && one.took_effect;
  };
  const auto may_be_hang = [&](const Finding& one) { return may_come_from_hang(one, record); };
  RunPlan plan = record.plan;
  const bool traps_waits = own_backend_options(plan).boolean("trap_waits", false);
  const auto is_clock_fault = [](const std::string& word) { return word.starts_with("clock"); };
  suspects.trapped_waits = traps_waits && std::ranges::any_of(fault_words(plan), is_clock_fault);
  suspects.untrapped_waits = std::ranges::any_of(record.faults, moved_clock) && !traps_waits &&
                             std::ranges::all_of(trial.result.findings, may_be_hang) &&
                             has_user_setup(plan, runner_.experiment().manifest);
  return suspects;
}

std::vector<Trial> ControlRuns::review(Trial& trial) {
  if (runner_.traits().is_deterministic) return {};
  std::erase_if(trial.run.record.warnings,
                [](const std::string& warning) { return warning.ends_with(awaits_controls); });
  if (ran_to_completion(trial)) suspect_checks_.learn_from(trial);
  if (trial.result.validity != Validity::invalid) {
    const auto paged = std::ranges::find_if(trial.result.verdicts, is_unknown_for_page_size);
    return paged == trial.result.verdicts.end() ? review_hidden_bugs(trial)
                                                : review_page_size(trial, paged->checker);
  }
  return review_findings(trial);
}

std::vector<Trial> ControlRuns::review_findings(Trial& trial) {
  review_setup(trial);
  review_missing_work(trial);
  if (trial.result.validity != Validity::invalid) return {};
  if (!suspects_in(trial).any()) {
    const std::lock_guard lock(mutex_);
    for (const Finding& finding : trial.result.findings) {
      if (!is_provisional(finding, trial.run.record.plan)) confirm(finding);
    }
    return {};
  }
  std::vector<Case> cases = claim_cases(trial);
  Examination examination(*this, trial);
  for (Case& subject : cases) examination.decide(subject);
  std::vector<Trial> runs = examination.take_runs();
  std::erase_if(runs, [](const Trial& run) { return !run.request.plan; });  // never started
  for (Trial& run : runs) {
    review_setup(run);
    review_missing_work(run);
  }

  const std::lock_guard lock(mutex_);
  close_cases(cases, runs, trial);
  set_aside_unconfirmed(trial);
  for (Trial& run : runs) {
    set_aside_unconfirmed(run);
    const auto mention = [&](const Finding& finding, std::string_view status) {
      const std::string hint =
          fmt::format("a control run also showed `{}`{}", shown(finding.name()), status);
      std::vector<std::string>& hints = trial.run.record.hints;
      if (!shows_failure(trial.unconfirmed, identity_of(finding)) &&
          !shows_failure(trial.result.findings, identity_of(finding)) &&
          std::ranges::count(hints, hint) == 0) {
        hints.push_back(hint);
      }
    };
    for (const Finding& finding : run.result.findings) mention(finding, "");
    for (const Finding& finding : run.unconfirmed) mention(finding, ", which is unconfirmed");
  }
  return runs;
}

std::vector<Trial> ControlRuns::review_hidden_bugs(Trial& trial) {
  const RunRecord& record = trial.run.record;
  if (!record.plan.has_own_system() || !ran_to_completion(trial) || record.interrupted ||
      !has_user_setup(record.plan, runner_.experiment().manifest) || cancellation_.is_requested()) {
    return {};
  }
  RunPlan plain = control_plan(trial, ControlKind::without_instruments);
  remove_stalls(plain, record);
  const TargetManifest& manifest = runner_.experiment().manifest;
  // These controls may have kills, whose findings need control runs of their own.
  const auto apply_after_review = [&](ControlResult found) {
    if (found.control) {
      review_findings(*found.control);
      found.is_confirmed = found.control->result.validity == Validity::invalid;
      if (!found.is_confirmed) {
        found.reason = "in a control run, " + found.control->result.reason();
        found.control.reset();
      }
    }
    return apply_result(std::move(found), trial);
  };
  std::vector<Trial> runs = apply_after_review(
      discarded_data_.check(trial, plain, checked_controls(runner_, trial, cancellation_)));
  if (!runs.empty() || cancellation_.is_requested()) return runs;
  runs = apply_after_review(service_exits_.check(
      trial, plain, manifest,
      checked_controls(runner_, trial, cancellation_, "a service exited during the faults")));
  if (!runs.empty() || cancellation_.is_requested()) return runs;
  runs = apply_after_review(repeated_times_.check(
      trial, plain, manifest,
      checked_controls(runner_, trial, cancellation_, "IDs may come from the wall clock")));
  if (!runs.empty() || cancellation_.is_requested()) return runs;
  return apply_result(masked_losses_.check(trial, plain, links_between_services(manifest, record),
                                           checked_controls(runner_, trial, cancellation_,
                                                            "this run may hide losses")),
                      trial);
}

std::vector<Trial> ControlRuns::apply_result(ControlResult found, Trial& trial) {
  if (found.reason.empty()) return {};
  // The end of a budget says nothing about the system, whereas Ctrl-C leaves the check undone.
  const bool is_out_of_time = cancellation_.is_requested() && !cancellation_.is_by_signal();
  if (found.check.empty() || (is_out_of_time && !found.control)) {
    trial.run.record.warnings.push_back(found.reason);
    return {};
  }
  downgrade_checks(trial.result.verdicts, {}, {{found.check, found.reason}});
  downgrade_checks(trial.run.judgement.verdicts, {}, {{found.check, found.reason}});
  mark_run_unknown(trial);
  if (!found.control) return {};
  const std::vector<Finding>& findings = found.control->result.findings;
  if (!found.is_confirmed) {
    note_explained(findings.front(), found.reason, trial);
    return {};
  }
  trial.proved_by_control = found.reason;
  const std::lock_guard lock(mutex_);
  for (const Finding& finding : findings) confirm(finding);
  return {std::move(*found.control)};
}

std::vector<Trial> ControlRuns::review_page_size(Trial& trial, const std::string& check) {
  const RunRecord& record = trial.run.record;
  if (!ran_to_completion(trial) || record.interrupted || cancellation_.is_requested() ||
      !record.plan.workload_script.empty()) {
    return {};
  }
  RunPlan plain = control_plan(trial, ControlKind::without_instruments);
  remove_stalls(plain, record);
  std::optional<Trial> control = missing_work_.repeat_if_unpaged(
      trial, plain, checked_controls(runner_, trial, cancellation_));
  if (!control && cancellation_.is_requested()) {
    trial.run.record.warnings.emplace_back(
        "faultrig was stopped before a control run had shown whether the list has pages");
  }
  if (!control) return {};
  std::vector<Trial> runs;
  if (control->result.validity == Validity::invalid) runs = review_findings(*control);
  const RunResult& repeated = control->result;
  const std::string reason = fmt::format(
      "the list stopped at a usual page size, but it grew longer in one control run, and another "
      "{}",
      repeated.validity == Validity::invalid
          ? fmt::format("showed `{}`", shown(repeated.findings.front().name()))
      : repeated.validity == Validity::unknown
          ? "was unknown: " + repeated.reason()
          : "did not repeat the loss; set `workload.whole_reads = true`, and use --attempts");
  for (std::vector<Verdict>* verdicts : {&trial.result.verdicts, &trial.run.judgement.verdicts}) {
    for (Verdict& verdict : *verdicts) {
      if (verdict.checker == check) verdict.reasons = {reason};
    }
  }
  if (repeated.validity != Validity::invalid) return runs;
  trial.proved_by_control = reason;
  runs.insert(runs.begin(), std::move(*control));
  return runs;
}

void ControlRuns::review_setup(Trial& trial) {
  RunResult& result = trial.result;
  if (result.validity != Validity::invalid) return;
  const auto is_confirmed = [&](const Finding& finding) {
    const std::lock_guard lock(mutex_);
    return confirmed_.contains(identity_of(finding).name());
  };
  std::map<std::string, std::string> reasons;
  for (Finding& finding : std::exchange(result.findings, {})) {
    const std::string mistake = suspect_checks_.mistake_behind(finding.check, trial);
    if (mistake.empty() || is_confirmed(finding)) {
      result.findings.push_back(std::move(finding));
      continue;
    }
    const std::string cause = "a run without faults points to the setup: " + mistake;
    reasons.try_emplace(finding.check,
                        fmt::format("`{}` is unconfirmed: {}", shown(finding.name()), cause));
    note_explained(finding, cause, trial);
  }
  if (reasons.empty()) return;
  downgrade_checks(result.verdicts, result.findings, reasons);
  downgrade_checks(trial.run.judgement.verdicts, result.findings, reasons);
  if (result.findings.empty()) mark_run_unknown(trial);
}

void ControlRuns::review_missing_work(Trial& trial) {
  RunResult& result = trial.result;
  // Invariants get controls of their own only if nothing else makes the run invalid.
  const auto finding = std::ranges::find_if(result.findings, [&](const Finding& candidate) {
    return is_about_missing_work(candidate, trial.run.record) &&
           std::ranges::all_of(result.findings, [&](const Finding& other) {
             return candidate.check != checks::invariants || other.check == checks::invariants;
           });
  });
  if (finding == result.findings.end()) return;
  bool was_interrupted = false;
  RunPlan plain = control_plan(trial, ControlKind::without_instruments);
  if (!is_scripted(plain)) remove_stalls(plain, trial.run.record);
  const auto make = [&](RunPlan plan, std::string_view purpose) {
    Trial control{.request = {}, .was_cancelled = true};
    try {
      if (!cancellation_.is_requested()) {
        control = run_control(runner_, trial, std::move(plan), purpose, cancellation_);
      }
    } catch (const std::exception&) {  // the backend lacks a fault that the control needs
      return control;
    }
    was_interrupted = control.was_cancelled;
    return control;
  };
  std::string cause =
      missing_work_.harmless_cause(*finding, trial, plain, runner_.experiment().manifest, make);
  if (was_interrupted) {
    cause = "faultrig was stopped before it had ruled out a long lease, a page size or a quota";
  }
  if (cause.empty()) return;
  const Finding explained = std::move(*finding);
  result.findings.erase(finding);
  const std::string reason = fmt::format("`{}` is unconfirmed: {}", explained.name(), cause);
  std::map<std::string, std::string> reasons = {{explained.check, reason}};
  // Elements that a page leaves out also make its reads stale, and break any consistency model.
  if (explained.check.starts_with("set")) {
    std::erase_if(result.findings, [&](const Finding& other) {
      if (is_promise(other.check)) reasons.emplace(other.check, reason);
      return is_promise(other.check) || (other.check == explained.check && other.detail == "stale");
    });
  }
  // The row of a leased job also keeps an eventual invariant from holding.
  const std::vector<BrokenInvariant>& broken = trial.run.record.broken_invariants;
  if ((explained.check == checks::invariants || missing_work_.has_long_lease()) &&
      std::ranges::all_of(broken, remaining_rows) &&
      std::erase_if(result.findings,
                    [](const Finding& other) { return other.check == checks::invariants; }) > 0) {
    reasons.emplace(checks::invariants, "the rows that remain may be those of the leased jobs");
  }
  downgrade_checks(result.verdicts, {}, reasons);
  downgrade_checks(trial.run.judgement.verdicts, {}, reasons);
  if (result.findings.empty()) mark_run_unknown(trial);
  note_explained(explained, cause, trial);
}

void ControlRuns::note_explained(const Finding& explained, const std::string& cause,
                                 const Trial& trial) {
  const std::lock_guard lock(mutex_);
  UnconfirmedFinding& entry = explained_[explained.name()];
  if (entry.runs++ > 0) return;
  entry = {explained.name(), cause,
           trial.request.is_stored ? trial.folder : runner_.keep(trial).folder, 1};
}

// Returns the run's findings that need a review, and marks them as under review. It first waits for
// other threads that are reviewing any of them, so that their decisions can be reused.
std::vector<ControlRuns::Case> ControlRuns::claim_cases(const Trial& trial) {
  const std::vector<Finding>& findings = trial.result.findings;
  const RunPlan& plan = trial.run.record.plan;
  std::unique_lock lock(mutex_);
  case_closed_.wait(lock, [&] {
    return std::ranges::none_of(findings, [&](const Finding& finding) {
      return under_review_.contains(identity_of(finding).name());
    });
  });
  std::vector<Case> cases;
  for (const Finding& finding : findings) {
    const std::string name = identity_of(finding).name();
    if (confirmed_.contains(name) || is_provisional(finding, plan)) continue;
    const auto doubt = doubts_.find(name);
    const bool was_suspected =
        doubt != doubts_.end() && doubt->second.suspected == suspects_in(trial);
    if (was_suspected && doubt->second.reviews >= max_reviews) continue;
    if (under_review_.insert(name).second) cases.push_back({finding, was_suspected});
  }
  return cases;
}

// Records the decisions and wakes the waiting threads. The caller holds `mutex_`.
void ControlRuns::close_cases(const std::vector<Case>& cases, const std::vector<Trial>& runs,
                              Trial& trial) {
  for (const Case& subject : cases) {
    const std::string name = identity_of(subject.finding).name();
    under_review_.erase(name);
    if (subject.is_confirmed) {
      confirm(subject.finding);
      trial.run.record.hints.push_back(fmt::format("{} `{}`: {}", confirmed_by_controls,
                                                   shown(subject.finding.name()), subject.reason));
    } else if (subject.was_suspected && doubts_.contains(name)) {
      Doubt& doubt = doubts_.at(name);
      ++doubt.reviews;
      constexpr std::string_view later = ", nor in any later one";
      if (!doubt.finding.reason.ends_with(later)) doubt.finding.reason += later;
    } else if (!confirmed_.contains(name)) {  // another thread may have confirmed it meanwhile
      Doubt& doubt = doubts_[name];
      doubt.finding.reason = subject.reason;
      doubt.suspected = subject.is_complete ? suspects_in(trial) : Instruments();
      doubt.reviews = 1;
    }
  }
  for (const Trial& run : runs) {
    if (suspects_in(run).any()) continue;
    for (const Finding& finding : run.result.findings) confirm(finding);
  }
  case_closed_.notify_all();
}

void ControlRuns::confirm(const Finding& finding) {
  const std::string name = identity_of(finding).name();
  confirmed_.insert(name);
  doubts_.erase(name);
}

// Moves the unconfirmed findings out of the run's result. The caller holds `mutex_`.
void ControlRuns::set_aside_unconfirmed(Trial& trial) {
  RunResult& result = trial.result;
  std::map<std::string, std::string> reasons_by_check;
  std::vector<std::string> reasons;
  for (Finding& finding : std::exchange(result.findings, {})) {
    const std::string name = identity_of(finding).name();
    if (confirmed_.contains(name) || is_provisional(finding, trial.run.record.plan)) {
      result.findings.push_back(std::move(finding));
      continue;
    }
    UnconfirmedFinding& entry = doubts_[name].finding;
    if (entry.reason.empty()) entry.reason = "it appeared only in a control run";
    if (entry.runs++ == 0) {
      entry.name = finding.name();
      entry.folder = trial.request.is_stored ? trial.folder : runner_.keep(trial).folder;
    }
    const std::string reason = fmt::format("`{}` is unconfirmed and may be caused by faultrig: {}",
                                           shown(finding.name()), entry.reason);
    reasons_by_check.try_emplace(finding.check, reason);
    reasons.push_back(reason);
    trial.unconfirmed.push_back(std::move(finding));
  }
  if (trial.unconfirmed.empty()) return;
  downgrade_checks(result.verdicts, result.findings, reasons_by_check);
  downgrade_checks(trial.run.judgement.verdicts, result.findings, reasons_by_check);
  if (!result.findings.empty()) {  // the report covers the confirmed findings, so add a note
    std::ranges::move(reasons, std::back_inserter(trial.run.record.hints));
    return;
  }
  mark_run_unknown(trial);
}

std::vector<UnconfirmedFinding> ControlRuns::unconfirmed() const {
  const std::lock_guard lock(mutex_);
  std::vector<UnconfirmedFinding> all;
  all.reserve(doubts_.size() + explained_.size());
  for (const auto& [name, finding] : explained_) all.push_back(finding);
  for (const auto& [name, doubt] : doubts_) all.push_back(doubt.finding);
  return all;
}

}  // namespace faultrig
