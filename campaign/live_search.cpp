#include "campaign/live_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <iterator>
#include <string_view>
#include <utility>

#include "harness/crash/crash_scanner.hpp"
#include "harness/plan/clock_speed.hpp"

namespace faultrig {
namespace {

bool has_failed_setup(const RunResult& result) {
  return result.operations.empty() ||
         (result.validity == Validity::unknown && result.exit_code == ExitCode::environment);
}

constexpr std::size_t max_kinds_of_warnings = 20;  // each keeps a run folder
// Threads wait for each other at the end of a batch, so it is large.
constexpr std::uint64_t runs_per_batch = 4'096;

// Beyond this, starting the nodes is most of a run.
constexpr int max_search_speed = 10;
// The speed times the CPU of the fault-free run stays below this. Most later runs have a third of
// its requests, and faults stop many of those.
constexpr double max_cores_per_run = 1.9;
// On the run's clock. It is well below the heartbeat interval of most systems.
constexpr Duration max_mean_cpu_wait = std::chrono::milliseconds(15);
constexpr std::size_t recent_runs = 8;

double share_of_successes(const RunResult& result) {
  std::uint64_t ok = 0, all = 0;
  for (const auto& [kind, counts] : result.operations) {
    ok += counts.ok;
    all += counts.ok + counts.fail + counts.info;
  }
  return all == 0 ? 0 : static_cast<double>(ok) / static_cast<double>(all);
}

std::string describe_speed(int speed) {
  return speed > 1 ? fmt::format("{} times as fast as real time", speed) : "normal speed";
}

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
  options.observe = [this](const Trial& trial) { note_tracebacks(trial); };
  options.progress = [this](const Tally& tally) { announce(tally); };
  options.controls = &controls_;
  return run_campaign(runner_, *this, options);
}

void LiveSearch::note_tracebacks(const Trial& trial) {
  const std::lock_guard lock(mutex_);
  tracebacks_.add(trial);
}

std::vector<RunRequest> LiveSearch::opening_tests() const {
  std::vector<RunRequest> tests = {{seeds_.first, variation_.smoke_test(seeds_.first)}};
  std::optional<RunPlan> sync_test = variation_.sync_test(seeds_.first);
  if (sync_test && checks_responses_) tests.push_back({seeds_.first, std::move(sync_test)});
  return tests;
}

std::vector<RunRequest> LiveSearch::next_probe() {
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
  if (phase_ == Phase::opening || phase_ == Phase::probing) return;
  const bool is_turn = (explored_ + attempted_) % 3 == 2 && findings_.needs_attempts();
  if (phase_ == Phase::shrinking || is_turn) {
    ++attempted_;
    request = findings_.next_attempt();
    return;
  }
  if (speed_) variation_.set_speed(speed_->speed());
  request.seed = seeds_.first + explored_++;
  request.plan = variation_.with_everything_varied(request.seed);
  request.overtime.emplace(
      [this] { return has_findings() ? Stop("the search is over") : reason_to_end_overtime(); });
}

// A system that never syncs does not try to survive a power failure. The writes that it would lose
// look like any stale read, and would hide those that are bugs.
void LiveSearch::learn_from_sync_test(const RunResult& result) {
  if (result.exit_code == ExitCode::environment) {
    for (const Capability need : {Capability::power, Capability::disk}) {
      variation_.leave_out(need, "this host cannot inject disk faults: " + result.reason());
    }
  } else if (result.updates_under_faults > 0 && result.effective_faults == 0) {
    variation_.leave_out(Capability::power,
                         "no node synced a file, so a power failure would lose acknowledged "
                         "writes; --faults power shows it");
  }
}

RunRole LiveSearch::inspect(std::size_t index, Trial& trial) {
  const RunResult& result = trial.result;
  const std::lock_guard lock(mutex_);
  const bool is_sync_test = phase_ == Phase::opening && index > 0;
  if (phase_ == Phase::probing) {
    speed_->learn_from_probe(trial);
  } else if (is_sync_test) {
    learn_from_sync_test(result);
  } else if (phase_ == Phase::opening && has_failed_setup(result)) {
    failed_smoke_test_ = trial;
    return RunRole::variant;
  } else if (phase_ == Phase::opening) {
    speed_.emplace(trial, variation_.fixed_speed(), variation_.has_group("stall"));
  } else if (speed_) {
    speed_->learn_from_run(trial.run.record);
    if (!trial.unconfirmed.empty()) avoid_instrument_of(trial);
  }
  const bool is_probe = phase_ == Phase::probing || is_sync_test;
  if (is_probe && result.validity != Validity::invalid) return RunRole::probe;
  const bool is_attempt = findings_.is_attempt(trial.request.seed);
  if (!is_attempt) note_coverage(trial);
  std::ranges::move(findings_.add(trial), std::back_inserter(unannounced_));
  return is_attempt ? RunRole::repeat : RunRole::variant;
}

void LiveSearch::inspect_control(const Trial& trial) {
  const std::lock_guard lock(mutex_);
  std::ranges::move(findings_.add_control(trial), std::back_inserter(unannounced_));
}

// Otherwise the same finding would spoil run after run, and might hide a real one.
void LiveSearch::avoid_instrument_of(const Trial& trial) {
  const Instruments instruments = instruments_of(trial.run.record.plan);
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

void LiveSearch::note_coverage(const Trial& trial) {
  const RunResult& result = trial.result;
  membership_ = std::max(membership_, membership_outcome(trial.run.record));
  if (result.validity == Validity::valid && phase_ == Phase::exploring) ++valid_varied_runs_;
  if (result.validity != Validity::unknown) {
    checked_workloads_.insert(result.workload);
  } else if (trial.unconfirmed.empty()) {
    const std::string why =
        result.environment_error.empty() ? result.reason() : result.environment_error;
    ++unknowns_.try_emplace(result.why(), Group{0, trial, why}).first->second.runs;
  }
  for (const FaultRecord& fault : trial.run.record.faults) {
    FaultCount& count = faults_[fault.kind];
    ++count.injected;
    if (fault.took_effect) ++count.effective;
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

std::string LiveSearch::doubt() const {
  if (membership_ == MembershipOutcome::never_worked) {
    return "no membership change ever worked; check the manifest's [membership]";
  }
  if (!checks_responses_) {
    return "the search stopped, because the target declares no guarantee that this workload tests; "
           "choose another --workload, or name a model with --consistency";
  }
  return valid_varied_runs_ > 0 ? "" : "none of the varied runs was valid";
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
  tracebacks_.keep_examples(runner_);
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
      notes.push_back({group.runs, group.note, folder_of(group)});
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
  return report;
}

void LiveSearch::add_not_exercised(LiveSearchReport& report) const {
  for (const auto& [kind, reason] : variation_.left_out()) {
    (variation_.is_unsupported(kind) ? report.unsupported : report.not_exercised)[reason].push_back(
        kind);
  }
  for (const FaultGroup& group : variation_.groups()) {
    for (const std::string& kind : group.kinds) {
      if (faults_.contains(kind)) continue;
      report.not_exercised["never injected; a longer --budget may reach them"].push_back(kind);
    }
  }
  for (const auto& [kind, count] : faults_) {
    if (count.effective == 0) report.not_exercised["injected, but without effect"].push_back(kind);
  }
  for (const std::string& workload : runner_.experiment().manifest.workloads) {
    if (checked_workloads_.contains(workload)) continue;
    report.not_exercised["no run with a verdict had this workload"].push_back(workload);
  }
}

void TracebackTally::add(const Trial& trial) {
  // Programming errors have their own allowance, so that other tracebacks cannot crowd them out.
  constexpr std::ptrdiff_t max_examples = 20;
  for (const Crash& logged : trial.run.record.tracebacks.distinct) {
    const auto [at, is_new] = entries_.try_emplace(logged.identity);
    Entry& entry = at->second;
    ++entry.traceback.runs;
    if (!is_new) continue;
    const bool is_error = suggests_programming_error(logged.message);
    entry.traceback = {1, logged.message, logged.stack, logged.node, is_error, ""};
    const auto examples = std::ranges::count_if(entries_, [&](const auto& other) {
      return other.second.example && other.second.traceback.is_programming_error == is_error;
    });
    if (examples < max_examples) entry.example = trial;
  }
}

std::vector<SearchTraceback> TracebackTally::ranked(
    const std::filesystem::path& search_folder) const {
  std::vector<SearchTraceback> all;
  all.reserve(entries_.size());
  for (const auto& [identity, entry] : entries_) {
    all.push_back(entry.traceback);
    if (entry.example) all.back().folder = entry.example->folder.lexically_relative(search_folder);
  }
  std::ranges::stable_sort(all, {}, [](const SearchTraceback& traceback) {
    return std::pair(!traceback.is_programming_error, traceback.runs);
  });
  return all;
}

void TracebackTally::keep_examples(Runner& runner) const {
  for (const auto& [identity, entry] : entries_) {
    if (entry.example) runner.keep(*entry.example);
  }
}

std::string kind_of_warning(std::string warning) {
  constexpr std::size_t length = 32;
  std::erase_if(warning, [](char c) { return c >= '0' && c <= '9'; });
  return warning.substr(0, length);
}

SearchSpeed::SearchSpeed(const Trial& normal, std::optional<int> given, bool wants_stalls)
    : normal_(normal.result), is_given_(given.has_value()), speed_(given.value_or(1)) {
  const RunRecord& record = normal.run.record;
  for (const std::string& warning : record.warnings) {
    normal_warnings_.push_back(kind_of_warning(warning));
  }
  if (!is_given_ && record.cpu && record.cpu->elapsed > Duration{}) {
    const double cores = std::chrono::duration<double>(record.cpu->used) / record.cpu->elapsed;
    speed_ = static_cast<int>(std::clamp<double>(max_cores_per_run / cores, 1, max_search_speed));
    note_ = fmt::format("{}, since a run without faults used {:.0f} % of a core",
                        describe_speed(speed_), cores * 100);
  }
  allows_stalls_ = wants_stalls;
  const auto add_probes = [&](int speed) {
    if (wants_stalls) probes_.push_back({speed, true});
    if (speed > 1 && !is_given_) probes_.push_back({speed, false});
  };
  add_probes(speed_);
  if (speed_ > 3 && !is_given_) add_probes(speed_ / 3 + 1);
  if (speed_ > 1 && !is_given_) add_probes(1);
}

std::optional<SearchSpeed::Probe> SearchSpeed::next_probe() const {
  return probes_.empty() ? std::nullopt : std::optional(probes_.front());
}

std::string SearchSpeed::new_warning(const Trial& probe) const {
  for (const std::string& warning : probe.run.record.warnings) {
    if (std::ranges::count(normal_warnings_, kind_of_warning(warning)) == 0) return warning;
  }
  return "";
}

std::string SearchSpeed::misbehavior(const Trial& probe) const {
  if (std::string warning = new_warning(probe); !warning.empty()) return warning;
  const RunResult& result = probe.result;
  if (!probe.unconfirmed.empty()) {
    return fmt::format("it showed `{}`", probe.unconfirmed.front().name());
  }
  if (result.validity == Validity::invalid) return "";  // control runs have blamed the system
  if (result.validity != Validity::valid && result.validity != normal_.validity) {
    return result.reason();
  }
  // The share varies widely, as it depends on how many clients happen to ask the leader.
  constexpr double min_ratio = 0.4;
  const double share = share_of_successes(result);
  if (share >= min_ratio * share_of_successes(normal_)) return "";
  return fmt::format("only {:.0f} % of its requests succeeded", share * 100);
}

void SearchSpeed::learn_from_probe(const Trial& probe) {
  const Probe tried = probes_.front();
  probes_.pop_front();
  const std::string why = misbehavior(probe);
  // Any thread may be stalled in production, so a confirmed finding speaks for trying stalls.
  if (tried.has_stalls) {
    allows_stalls_ = why.empty() || probe.result.validity == Validity::invalid;
    obstacle_ = why;
  }
  const bool is_last = tried.speed == 1 || is_given_;
  if (!why.empty() && !is_last) {
    if (tried.has_stalls) return;
    // A finding or a warning, as about the cycle counter, would only come later at a lower speed.
    if (!new_warning(probe).empty() || !probe.unconfirmed.empty()) {
      std::erase_if(probes_, [](const Probe& next) { return next.speed > 1; });
    }
    speed_ = probes_.empty() ? 1 : probes_.front().speed;
    note_ = fmt::format("{}, since a faster run without faults misbehaved: {}",
                        describe_speed(speed_), why);
    return;
  }
  probes_.clear();
}

bool SearchSpeed::distrust_fast_clocks(const Finding& finding) {
  if (is_given_) return false;
  if (std::exchange(speed_, 1) > 1) {
    note_ += fmt::format("; lowered to normal speed after `{}`", finding.name());
  }
  return true;
}

void SearchSpeed::learn_from_run(const RunRecord& record) {
  if (is_given_ || speed_ == 1 || !record.cpu || clock_speed(record.plan) != speed_) return;
  starved_.push_back(record.cpu->mean_wait * speed_ > max_mean_cpu_wait);
  if (starved_.size() > recent_runs) starved_.pop_front();
  if (static_cast<std::size_t>(std::ranges::count(starved_, true)) * 2 <= recent_runs) return;
  starved_.clear();
  speed_ /= 2;
  note_ += fmt::format("; lowered to {}, since threads had to wait for a processor", speed_);
}

}  // namespace faultrig
