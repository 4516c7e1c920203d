#include "campaign/hunt.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "campaign/shrink.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/parallel.hpp"
#include "runner/shell_words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_kinds_of_warnings = 20;  // each keeps a run folder

// Warnings that begin alike, apart from numbers, are counted together.
std::string kind_of_warning(std::string warning) {
  constexpr std::size_t length = 32;
  std::erase_if(warning, [](char c) { return c >= '0' && c <= '9'; });
  return warning.substr(0, length);
}

auto size_of_run(const Trial& trial) {
  const RunRecord& record = trial.run.record;
  return std::tuple(record.faults.size(), record.plan.nodes, record.plan.duration);
}

// A run that was cut short has few faults only for that reason.
bool is_better_example(const Trial& trial, const Trial& example) {
  return std::pair(trial.was_cancelled, size_of_run(trial)) <
         std::pair(example.was_cancelled, size_of_run(example));
}

std::string describe_settings(const RunPlan& plan, const TargetManifest& manifest) {
  std::string text =
      fmt::format("workload {}, {} nodes, {} s at {} requests a second", plan.workload, plan.nodes,
                  plan.duration.count() / 1'000, plan.rate);
  for (const auto& [name, option] : plan.workload_options.entries()) {
    if (name.ends_with("_weight")) continue;  // from the manifest's list of unsupported operations
    text += fmt::format(", {} = {}", name, option.value.to_string());
  }
  const auto& defaults = manifest.options.entries();
  for (const auto& [name, option] : plan.target_options.entries()) {
    const auto usual = defaults.find(name);
    if (usual != defaults.end() && usual->second.value == option.value) continue;
    text += fmt::format(", {} = {}", name, option.value.to_string());
  }
  return text;
}

// The verdict of the crashes has a reason for each distinct crash, in the order of the findings.
std::vector<std::string> reasons_for(const Finding& finding, const RunResult& result) {
  constexpr std::size_t max_reasons = 3;
  const auto verdict = std::ranges::find(result.verdicts, finding.check, &Verdict::checker);
  if (verdict == result.verdicts.end()) return {};
  std::vector<std::string> reasons = verdict->reasons;
  std::vector<std::string> details;
  for (const Finding& one : result.findings) {
    if (one.check == finding.check) details.push_back(one.detail);
  }
  if (details.size() > 1 && details.size() == reasons.size()) {
    return {*(reasons.begin() + (std::ranges::find(details, finding.detail) - details.begin()))};
  }
  // The headline of a run explains one of its findings in plain words.
  if (result.findings.size() == 1 && !result.headline.empty() &&
      finding.check != checks::recovery) {
    return {result.headline};
  }
  reasons.resize(std::min(reasons.size(), max_reasons));
  return reasons;
}

}  // namespace

Hunt::Hunt(Runner& runner, PlanVariation& variation, SeedRange seeds, bool stops_at_failure,
           Progress progress)
    : runner_(runner),
      variation_(variation),
      seeds_(seeds),
      stops_at_failure_(stops_at_failure),
      progress_(std::move(progress)) {}

Tally Hunt::explore(CampaignOptions options) {
  options.observe = [this](const Trial& trial) { note_tracebacks(trial); };
  return run_campaign(runner_, *this, options);
}

void Hunt::note_tracebacks(const Trial& trial) {
  const std::lock_guard lock(mutex_);
  tracebacks_.add(trial);
}

std::vector<RunRequest> Hunt::next_batch(Tally& tally) {
  is_opening_ = tally.runs() == 0;
  if (is_opening_) {
    std::vector<RunRequest> tests = {{seeds_.first, variation_.smoke_test(seeds_.first)}};
    std::optional<RunPlan> sync_test = variation_.sync_test(seeds_.first);
    if (sync_test) tests.push_back({seeds_.first, std::move(sync_test)});
    return tests;
  }
  // Threads wait for each other at the end of a batch, so it is large.
  constexpr std::size_t batch_size = 1'024;
  std::vector<RunRequest> batch;
  while (batch.size() < batch_size && requested_ < seeds_.count()) {
    batch.push_back({.seed = seeds_.first + requested_++});
  }
  return batch;
}

void Hunt::prepare(RunRequest& request) {
  const std::lock_guard lock(mutex_);
  if (!is_opening_) request.plan = variation_.with_everything_varied(request.seed);
}

// A system that never syncs does not try to survive a power failure. The writes that it would lose
// look like any stale read, and would hide those that are bugs.
void Hunt::learn_from_sync_test(const RunResult& result) {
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

RunRole Hunt::inspect(std::size_t index, Trial& trial) {
  const RunResult& result = trial.result;
  const std::lock_guard lock(mutex_);
  if (is_opening_ && index > 0) {
    learn_from_sync_test(result);
    if (result.validity != Validity::invalid) return RunRole::discarded;
  } else if (is_opening_ && result.operations.empty()) {
    failed_smoke_test_ = trial;
    return RunRole::variant;
  }
  ++runs_[result.validity];
  if (result.validity == Validity::valid && !is_opening_) ++valid_varied_runs_;
  if (result.validity == Validity::unknown) {
    ++unknowns_.try_emplace(result.why(), Group{{}, 0, trial, result.reason()}).first->second.runs;
  } else {
    checked_workloads_.insert(result.workload);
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
    ++warnings_.try_emplace(kind, Group{{}, 0, trial, warning}).first->second.runs;
  }
  std::vector<std::string> fresh;
  std::vector<Trial> replaced;  // their folders stay until the stored report no longer names them
  for (const Finding& finding : result.findings) {
    if (!counted.insert(finding.name()).second) continue;
    const auto [entry, is_new] = findings_.try_emplace(finding.name(), Group{finding, 0, trial});
    Group& group = entry->second;
    ++group.runs;
    if (is_new) fresh.push_back(finding.name());
    if (is_better_example(trial, group.example))
      replaced.push_back(std::exchange(group.example, trial));
  }
  progress_(report(), fresh);
  return RunRole::variant;
}

bool Hunt::learn(std::size_t, const RunResult&) { return !failed_smoke_test_; }

std::string Hunt::doubt() const {
  return valid_varied_runs_ > 0 ? "" : "none of the varied runs was valid";
}

bool Hunt::has_findings() const {
  const std::lock_guard lock(mutex_);
  return !findings_.empty();
}

void Hunt::shrink_findings(const CampaignOptions& options) {
  std::vector<Group*> groups;
  for (auto& [name, group] : findings_) {
    if (group.example.run.record.faults.size() > 1) groups.push_back(&group);
  }
  if (groups.empty()) return;
  // A finding that was frequent is the most likely to show again in a smaller run.
  std::ranges::stable_sort(groups, std::greater(), &Group::runs);
  const auto at_once = static_cast<unsigned>(std::min<std::size_t>(groups.size(), options.threads));
  parallel_for(groups.size(), at_once, [&](std::size_t index) {
    Group& group = *groups[index];
    const Trial original = group.example;
    const CampaignOptions own{
        options.threads / at_once, options.cancellation, {}, [this](const Trial& trial) {
          note_shrinking_run(trial);
        }};
    const Shrunk shrunk = shrink(runner_, original, group.finding, own, [&](const Shrunk& so_far) {
      replace_example(group, *so_far.best);
    });
    if (shrunk.error) std::rethrow_exception(shrunk.error);
  });
}

void Hunt::note_shrinking_run(const Trial& trial) {
  note_tracebacks(trial);
  if (trial.result.validity != Validity::invalid) return;
  const std::lock_guard lock(mutex_);
  std::vector<std::string> fresh;
  for (const Finding& finding : trial.result.findings) {
    if (findings_.try_emplace(finding.name(), Group{finding, 1, trial}).second) {
      fresh.push_back(finding.name());
    }
  }
  if (!fresh.empty()) progress_(report(), fresh);
}

void Hunt::replace_example(Group& group, Trial smaller) {
  const std::lock_guard lock(mutex_);
  if (size_of_run(smaller) >= size_of_run(group.example)) return;
  std::swap(group.example, smaller);
  progress_(report(), {});
}

HuntReport Hunt::finish() {
  for (const auto& [name, group] : findings_) runner_.keep(group.example);
  for (const auto& [why, group] : unknowns_) runner_.keep(group.example);
  for (const auto& [kind, group] : warnings_) runner_.keep(group.example);
  tracebacks_.keep_examples(runner_);
  HuntReport finished = report();
  add_not_exercised(finished);
  return finished;
}

HuntReport Hunt::report() const {
  const OutputOptions& output = runner_.output();
  const TargetManifest& manifest = runner_.experiment().manifest;
  const auto count = [&](Validity validity) {
    return runs_.contains(validity) ? runs_.at(validity) : 0;
  };
  const auto folder_of = [&](const Group& group) {
    const std::filesystem::path& folder = group.example.folder;
    return folder.empty() ? "" : folder.lexically_relative(output.runs_folder).string();
  };
  HuntReport report{.target = manifest.name,
                    .folder = output.runs_folder,
                    .validity = findings_.empty() ? Validity::unknown : Validity::invalid,
                    .valid = count(Validity::valid),
                    .invalid = count(Validity::invalid),
                    .unknown = count(Validity::unknown),
                    .faults = faults_};
  for (const auto& [name, group] : findings_) {
    const RunRecord& record = group.example.run.record;
    HuntFinding& finding = report.findings.emplace_back(HuntFinding{
        group.finding.check, name, group.runs, reasons_for(group.finding, group.example.result),
        folder_of(group), describe_settings(record.plan, manifest)});
    // A live run does not repeat exactly, so it may take several attempts.
    finding.command = fmt::format("{} run --plan {} --attempts 10", shell_word(output.program),
                                  shell_word(group.example.folder / "plan.toml"));
    for (const FaultRecord& fault : record.faults) ++finding.faults[fault.kind];
  }
  // A failure to recover is often the consequence of another finding.
  std::ranges::stable_sort(report.findings, std::greater(), [](const HuntFinding& finding) {
    return std::pair(!checks::is_about_liveness(finding.check), finding.runs);
  });
  const auto notes_of = [&](const auto& groups) {
    std::vector<HuntNote> notes;
    notes.reserve(groups.size());
    for (const auto& [key, group] : groups)
      notes.push_back({group.runs, group.note, folder_of(group)});
    std::ranges::stable_sort(notes, std::greater(), &HuntNote::runs);
    return notes;
  };
  report.unknowns = notes_of(unknowns_);
  report.warnings = notes_of(warnings_);
  report.tracebacks = tracebacks_.ranked(output.runs_folder);
  return report;
}

void Hunt::add_not_exercised(HuntReport& report) const {
  for (const auto& [kind, reason] : variation_.left_out()) {
    report.not_exercised[reason].push_back(kind);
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

}  // namespace faultrig
