#include "campaign/search/live_search.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <atomic>
#include <iterator>
#include <string_view>
#include <utility>

#include "campaign/trial_history.hpp"
#include "checkers/built_in_checks.hpp"
#include "experiment/suspicion.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/run/setup_check.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

bool has_failed_setup(const RunResult& result) {
  return result.operations.empty() ||
         (result.validity == Validity::unknown && result.exit_code == ExitCode::environment);
}

constexpr std::size_t max_kinds_of_warnings = 20;  // each keeps a run folder
// Threads wait for each other at the end of a batch, so it is large.
constexpr std::uint64_t runs_per_batch = 4'096;

}  // namespace

LiveSearch::LiveSearch(Runner& runner, PlanVariation& variation, SeedRange seeds,
                       bool stops_at_failure, Progress progress, Cancellation budget)
    : runner_(runner),
      variation_(variation),
      seeds_(seeds),
      stops_at_failure_(stops_at_failure),
      checks_responses_(variation.checks_responses()),
      progress_(std::move(progress)),
      budget_(std::move(budget)),
      controls_(runner, Cancellation([this] { return reason_to_end_overtime(); })) {}

Stop LiveSearch::reason_to_end_overtime() const {
  if (budget_.is_by_signal()) return budget_.reason();
  const bool is_over = stops_at_failure_ || budget_.is_requested();
  return is_over && has_findings() ? Stop("the search is over") : Stop();
}

Tally LiveSearch::explore(CampaignOptions options) {
  options.observe = [this](const Trial& trial) { observe(trial); };
  options.progress = [this](const Tally& tally) { announce(tally); };
  options.controls = &controls_;
  return run_campaign(runner_, *this, options);
}

void LiveSearch::preview(const Trial& trial) {
  if (!confirms_liveness(trial.run.record.plan)) return;
  const std::lock_guard lock(mutex_);
  for (const Finding& finding : trial.result.findings) {
    under_review_.emplace(trial.request.seed, finding.name());
  }
}

bool LiveSearch::is_known_symptom(const std::string& symptom) const {
  if (symptom.empty()) return false;
  const std::lock_guard lock(mutex_);
  return findings_.contains(symptom) ||
         std::ranges::any_of(under_review_, [&](const auto& one) { return one.second == symptom; });
}

void LiveSearch::observe(const Trial& trial) {
  const std::lock_guard lock(mutex_);
  under_review_.erase(trial.request.seed);
  tracebacks_.add(trial);
  error_lines_.add(trial);
  note_time(trial);
  const std::string& symptom = trial.run.record.symptom;
  if (!trial.was_cancelled || symptom.empty() || findings_.is_attempt(trial.request.seed)) return;
  ++stopped_.try_emplace(symptom, Group{0, trial, symptom}).first->second.runs;
}

void LiveSearch::note_time(const Trial& trial) {
  const RunRecord& record = trial.run.record;
  if (findings_.is_attempt(trial.request.seed)) {
    times_["shrinking"] += trial.elapsed;
  } else if (phase_ != Phase::exploring) {
    times_["probes"] += trial.elapsed;
  } else if (!record.ready || !record.main_ended) {
    times_["starting"] += trial.elapsed;
  } else {
    const auto real = [&](Time at) {
      const Duration fast = std::min(at, record.slowed_down.value_or(at));
      return std::min(trial.elapsed, fast / clock_speed(record.plan) + (at - fast));
    };
    times_["starting"] += real(*record.ready);
    times_["load and faults"] += real(*record.main_ended) - real(*record.ready);
    times_["recovery and checks"] += trial.elapsed - real(*record.main_ended);
  }
}

// The sync test has scripted faults, which do not wait for the check of the setup. So with a user's
// manifest it follows the run without faults.
std::vector<RunRequest> LiveSearch::opening_tests() {
  std::vector<RunRequest> tests = {{seeds_.first, variation_.smoke_test(seeds_.first)}};
  if (checks_responses_) sync_test_ = variation_.sync_test(seeds_.first);
  const Experiment& experiment = runner_.experiment();
  if (sync_test_ && !has_user_setup(experiment.plan, experiment.manifest)) {
    tests.push_back({seeds_.first, std::exchange(sync_test_, {})});
  }
  return tests;
}

// Every probe starts a cluster. If that takes much of the budget, the search does without them.
void LiveSearch::choose_pace() {
  const Duration start = smoke_test_->run.record.ready.value_or(Time{});
  const Duration restart = restart_time_.value_or(start / 2);
  variation_.set_start_times(start, restart);
  std::optional<int> given = variation_.fixed_speed();
  if (variation_.is_slow_to_start()) {
    given = given.value_or(1);
    variation_.leave_out(
        Capability::stall,
        fmt::format("the cluster takes {} to start, so this budget has no room for a probe",
                    seconds(std::chrono::round<std::chrono::seconds>(start))));
  }
  speed_.emplace(*smoke_test_, given, variation_.has_group("stall"), restart);
  smoke_test_.reset();
}

std::vector<RunRequest> LiveSearch::next_probe() {
  if (smoke_test_) choose_pace();
  if (!speed_) return {};
  if (const std::optional<SearchSpeed::Probe> probe = speed_->next_probe()) {
    return {{seeds_.first, variation_.speed_test(seeds_.first, probe->speed, probe->has_stalls)}};
  }
  if (!speed_->allows_stalls()) {
    variation_.leave_out(Capability::stall,
                         "a run with brief stalls misbehaved: " + speed_->obstacle());
  }
  return {};
}

std::vector<RunRequest> LiveSearch::next_batch(Tally& tally) {
  if (phase_ == Phase::shrinking) return std::vector<RunRequest>(runs_per_batch);
  if (tally.runs() == 0) return opening_tests();
  if (!checks_responses_) return {};
  if (sync_test_) return {{seeds_.first, std::exchange(sync_test_, {})}};
  if (phase_ != Phase::exploring) {
    phase_ = Phase::probing;
    if (std::vector<RunRequest> probe = next_probe(); !probe.empty()) return probe;
    phase_ = Phase::exploring;
  }
  return std::vector<RunRequest>(std::min(runs_per_batch, seeds_.count() - explored_));
}

// While a finding has no good plan, one run in three tries to reproduce it.
void LiveSearch::prepare(RunRequest& request) {
  const std::lock_guard lock(mutex_);
  const Cancellation overtime(
      [this] { return has_findings() ? Stop("the search is over") : reason_to_end_overtime(); });
  if (phase_ == Phase::opening) request.overtime = overtime;  // it may wait for lost work
  if (phase_ == Phase::opening || phase_ == Phase::probing) return;
  const bool is_turn = ((explored_ + attempted_) % 3 == 2 || exploring_time_.is_requested()) &&
                       findings_.needs_attempts();
  if (phase_ == Phase::shrinking || is_turn) {
    ++attempted_;
    request = findings_.next_attempt();
    return;
  }
  if (speed_) variation_.set_speed(speed_->speed());
  request.seed = seeds_.first + explored_++;
  if (explored_ == 2) request.plan = variation_.membership_test(request.seed);
  if (!request.plan) request.plan = variation_.with_everything_varied(request.seed);
  request.is_known_symptom = [this](const std::string& name) { return is_known_symptom(name); };
  request.overtime = overtime;
}

// A system that never syncs does not try to survive a power failure. The writes that it would lose
// look like any stale read, and would hide those that are bugs.
void LiveSearch::learn_from_sync_test(const Trial& trial) {
  const RunResult& result = trial.result;
  const RunRecord& record = trial.run.record;
  const auto took_effect = [&](std::string_view kind) {
    return std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
      return fault.kind == kind && fault.took_effect;
    });
  };
  if (took_effect("kill-one") && record.main_ended && record.connected && record.recovered) {
    // A database may listen long before it serves. In a cluster, that wait includes an election.
    Time restarted = record.nodes.size() == 1 ? *record.recovered : *record.connected;
    // The final reads may begin long after the first update has succeeded.
    analyze_history(trial, [&](const History& history) {
      for (const Operation& operation : history.operations()) {
        if (operation.outcome == Outcome::ok && operation.invoke_time >= *record.connected) {
          restarted = std::min(restarted, operation.complete_time.value_or(restarted));
        }
      }
    });
    restart_time_ = restarted - *record.main_ended;
  }
  const auto saw_undelayed_syncs = [](const FaultRecord& fault) {
    return std::ranges::any_of(fault.evidence, [](const FaultEvidence& evidence) {
      return evidence.what.ends_with(undelayed_syncs);
    });
  };
  if (result.exit_code == ExitCode::environment) {
    for (const Capability need : {Capability::power, Capability::disk}) {
      variation_.leave_out(need, "this host cannot inject disk faults: " + result.reason());
    }
  } else if (result.updates_under_faults > 0 && !took_effect("disk-slow") &&
             std::ranges::none_of(record.faults, saw_undelayed_syncs)) {
    variation_.leave_out(
        Capability::power,
        "no node synced a file under load, so a power failure would lose acknowledged "
        "writes; --faults power shows it");
  }
}

RunRole LiveSearch::inspect(std::size_t, Trial& trial) {
  const RunResult& result = trial.result;
  const std::lock_guard lock(mutex_);
  const bool is_sync_test = phase_ == Phase::opening && !trial.request.plan->fault_script.empty();
  if (phase_ == Phase::probing) {
    speed_->learn_from_probe(trial);
  } else if (is_sync_test) {
    learn_from_sync_test(trial);
  } else if (phase_ == Phase::opening && has_failed_setup(result)) {
    failed_smoke_test_ = trial;
    return RunRole::variant;
  } else if (phase_ == Phase::opening) {
    smoke_test_ = trial;
  } else if (speed_) {
    speed_->learn_from_run(trial.run.record);
    if (!trial.unconfirmed.empty() && !budget_.is_requested()) avoid_instrument_of(trial);
  }
  excuse_missing_cas(trial.result);
  const bool is_probe = phase_ == Phase::probing || is_sync_test;
  if (is_probe && result.validity != Validity::invalid) return RunRole::probe;
  const bool is_attempt = findings_.is_attempt(trial.request.seed);
  count_faults(trial);
  if (!is_attempt) note_coverage(trial);
  std::ranges::move(findings_.add(trial), std::back_inserter(unannounced_));
  return is_attempt ? RunRole::repeat : RunRole::variant;
}

// In a short run, chance may let no compare-and-set succeed. Its reads and writes are still
// checked.
void LiveSearch::excuse_missing_cas(RunResult& result) {
  constexpr std::uint64_t min_successes = 10;
  const auto successes = [&](const char* kind) -> std::uint64_t {
    return result.operations.contains(kind) ? result.operations.at(kind).ok : 0;
  };
  has_cas_worked_ = has_cas_worked_ || successes("cas") > 0;
  const auto activity = std::ranges::find(result.verdicts, checks::activity, &Verdict::checker);
  if (has_cas_worked_ && activity != result.verdicts.end() && activity->reasons.size() == 1 &&
      activity->why == WhyUnknown{UnknownCause::no_success, "cas"} &&
      std::min(successes("read"), successes("write")) >= min_successes) {
    result.ignore(checks::activity);
  }
}

void LiveSearch::inspect_control(const Trial& trial) {
  const std::lock_guard lock(mutex_);
  times_["control runs"] += trial.elapsed;
  count_faults(trial);
  std::ranges::move(findings_.add_control(trial), std::back_inserter(unannounced_));
}

// Otherwise the same finding would spoil run after run, and might hide a real one.
void LiveSearch::avoid_instrument_of(const Trial& trial) {
  const Instruments instruments = instruments_of(trial.run.record.plan);
  if (!instruments.any()) return variation_.trap_waits();  // it was a hang under a clock fault
  const Finding& finding = trial.unconfirmed.front();
  if (instruments.fast_clocks && speed_->distrust_fast_clocks(finding)) return;
  if (!instruments.stalls) return;
  variation_.leave_out(Capability::stall,
                       fmt::format("stalls were turned off after `{}`", finding.name()));
}

void LiveSearch::announce(const Tally& tally) {
  const std::lock_guard lock(mutex_);
  if (phase_ != Phase::shrinking) {  // which is a campaign of its own
    valid_ = tally.valid;
    invalid_ = tally.invalid;
    unknown_ = tally.unknown;
  }
  progress_(report(), std::exchange(unannounced_, {}));
  announced_ = findings_.examples();
}

void LiveSearch::count_faults(const Trial& trial) {
  for (const FaultRecord& fault : trial.run.record.faults) {
    FaultCount& count = faults_[fault.kind];
    ++count.injected;
    if (fault.took_effect) ++count.effective;
  }
}

void LiveSearch::note_coverage(const Trial& trial) {
  const RunResult& result = trial.result;
  membership_ = std::max(membership_, membership_outcome(trial.run.record));
  if (membership_ == MembershipOutcome::worked) variation_.trust_membership();
  if (result.validity == Validity::valid && phase_ == Phase::exploring) ++valid_varied_runs_;
  if (result.validity == Validity::unknown) ++unknown_runs_[result.workload];
  if (result.environment_error.starts_with("setup error")) setup_errors_.insert(result.workload);
  if (result.validity != Validity::unknown) {
    checked_workloads_[result.workload] |= !trial.run.record.faults.empty();
  } else if (const Verdict* const suspicion = suspicion_in(result.verdicts)) {
    const Group first{0, trial, fmt::to_string(fmt::join(suspicion->reasons, "; ")), true};
    ++unknowns_.try_emplace(suspicion->why, first).first->second.runs;
  } else if (trial.unconfirmed.empty()) {
    const std::string why =
        result.environment_error.empty() ? result.reason() : result.environment_error;
    ++unknowns_.try_emplace(result.why(), Group{0, trial, why}).first->second.runs;
  }
  std::set<std::string> counted;
  for (const std::string& warning : trial.run.record.warnings) {
    const std::string kind = kind_of_warning(warning);
    if (!counted.insert(kind).second) continue;
    if (warnings_.size() == max_kinds_of_warnings && !warnings_.contains(kind)) continue;
    ++warnings_.try_emplace(kind, Group{0, trial, warning}).first->second.runs;
  }
}

bool LiveSearch::learn(std::size_t, const RunResult&) { return !failed_smoke_test_; }

std::optional<CampaignDoubt> LiveSearch::doubt() const {
  if (membership_ == MembershipOutcome::never_worked) {
    return CampaignDoubt{CampaignDoubt::Cause::incomplete,
                         "no membership change ever worked; check the manifest's [membership]"};
  }
  if (!checks_responses_) {
    return CampaignDoubt{
        CampaignDoubt::Cause::incomplete,
        "the search stopped, because the target declares no guarantee that this workload tests; "
        "choose another --workload, or name a model with --consistency"};
  }
  if (!stopped_.empty() ||
      std::ranges::any_of(unknowns_, [](const auto& one) { return one.second.is_suspicious; })) {
    return CampaignDoubt{CampaignDoubt::Cause::suspected_bug, "a possible bug is unresolved"};
  }
  for (const auto& [workload, runs] : unknown_runs_) {
    constexpr std::uint64_t min_runs = 5;  // a few short runs may be unknown by chance
    if (checked_workloads_.contains(workload)) continue;
    if (setup_errors_.contains(workload)) {
      return CampaignDoubt{CampaignDoubt::Cause::error,
                           fmt::format("workload {} has a setup error", workload)};
    }
    if (runs >= min_runs && valid_varied_runs_ > 0) {
      return CampaignDoubt{CampaignDoubt::Cause::incomplete,
                           fmt::format("no run of workload {} had a verdict", workload)};
    }
  }
  if (valid_varied_runs_ > 0) return std::nullopt;
  return CampaignDoubt{CampaignDoubt::Cause::incomplete, "none of the varied runs was valid"};
}

bool LiveSearch::has_findings() const {
  const std::lock_guard lock(mutex_);
  return !findings_.empty();
}

bool LiveSearch::needs_shrinking() const {
  const std::lock_guard lock(mutex_);
  return findings_.needs_attempts();
}

void LiveSearch::shrink_findings(const CampaignOptions& options) {
  phase_ = Phase::shrinking;
  std::atomic<bool> is_done = false;  // a cancellation must stay requested
  explore({options.threads, Cancellation([&] {
             if (!needs_shrinking()) is_done = true;
             return is_done ? Stop("every finding has a small plan")
                            : options.cancellation.reason();
           })});
}

LiveSearchReport LiveSearch::finish() {
  for (const Trial& example : findings_.examples()) runner_.keep(example);
  for (const auto& [why, group] : unknowns_) runner_.keep(group.example);
  for (const auto& [kind, group] : warnings_) runner_.keep(group.example);
  for (const auto& [symptom, group] : stopped_) {
    if (!findings_.contains(symptom)) runner_.keep(group.example);
  }
  tracebacks_.keep_examples(runner_);
  error_lines_.keep_examples(runner_);
  LiveSearchReport finished = report();
  add_not_exercised(finished);
  return finished;
}

LiveSearchReport LiveSearch::report() const {
  const OutputOptions& output = runner_.output();
  const TargetManifest& manifest = runner_.experiment().manifest;
  const auto folder_of = [&](const Group& group) {
    const std::filesystem::path& folder = group.example.folder;
    return folder.empty() ? "" : folder.lexically_relative(output.runs_folder).string();
  };
  LiveSearchReport report{.target = manifest.name,
                          .folder = output.runs_folder,
                          .validity = findings_.empty() ? Validity::unknown : Validity::invalid,
                          .valid = valid_,
                          .invalid = invalid_,
                          .unknown = unknown_,
                          .findings = findings_.report(runner_),
                          .faults = faults_,
                          .attempts = attempted_,
                          .clocks = speed_ ? speed_->note() : ""};
  const auto notes_of = [&](const auto& groups) {
    std::vector<SearchNote> notes;
    notes.reserve(groups.size());
    for (const auto& [key, group] : groups)
      notes.push_back({group.runs, group.note, folder_of(group), group.is_suspicious});
    std::ranges::stable_sort(notes, std::greater(), &SearchNote::runs);
    return notes;
  };
  for (const UnconfirmedFinding& finding : controls_.unconfirmed()) {
    report.unconfirmed.push_back({finding.name, finding.runs, finding.reason,
                                  finding.folder.lexically_relative(output.runs_folder).string()});
  }
  report.unknowns = notes_of(unknowns_);
  report.warnings = notes_of(warnings_);
  report.tracebacks = tracebacks_.ranked(output.runs_folder);
  report.error_lines = error_lines_.ranked(output.runs_folder);
  for (SearchNote& stopped : notes_of(stopped_)) {
    const auto finding = std::ranges::find(report.findings, stopped.text, &SearchFinding::name);
    if (finding != report.findings.end()) {
      finding->stopped_runs = stopped.runs;
    } else {
      report.unfinished.push_back(std::move(stopped));
    }
  }
  report.times = times_;
  return report;
}

void LiveSearch::add_not_exercised(LiveSearchReport& report) const {
  for (const auto& [kind, reason] : variation_.left_out()) {
    if (faults_.contains(kind)) continue;  // the first runs had it
    (variation_.is_unsupported(kind) ? report.unsupported : report.not_exercised)[reason].push_back(
        kind);
  }
  for (const FaultGroup& group : variation_.groups()) {
    for (const std::string& kind : group.kinds) {
      if (faults_.contains(kind)) continue;
      report.not_exercised["not injected in a complete run; try a longer --budget"].push_back(kind);
    }
  }
  for (const auto& [kind, count] : faults_) {
    if (count.effective == 0) report.not_exercised["injected, but without effect"].push_back(kind);
  }
  // A program without a manifest does not say which workloads it supports.
  if (runner_.experiment().plan.is_program()) return;
  for (const std::string& workload : runner_.experiment().manifest.workloads) {
    const auto checked = checked_workloads_.find(workload);
    if (checked == checked_workloads_.end()) {
      report.not_exercised["no run with a verdict had this workload"].push_back(workload);
    } else if (!checked->second && !variation_.groups().empty()) {
      report.not_exercised["this workload was checked only without faults"].push_back(workload);
    }
  }
}

}  // namespace faultrig
