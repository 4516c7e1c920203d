#include "campaign/search_findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "checkers/built_in_checks.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/store.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

// Far from the seeds that a user would give, so that a seed tells whether its run is an attempt.
constexpr std::uint64_t first_attempt_seed = 4'000'000'000;

// What nodes do comes before what clients see of it, and a failure to recover comes last.
int causal_rank(const Finding& finding) {
  if (finding.check == checks::crashes || finding.check == checks::assertions) return 0;
  if (finding.check == checks::invariants) return 1;
  return checks::is_about_liveness(finding.check) ? 3 : 2;
}

std::string describe_settings(const RunPlan& plan, const TargetManifest& manifest) {
  std::string text =
      fmt::format("workload {}, {} node{}, {} s at {} requests a second", plan.workload, plan.nodes,
                  plan.nodes == 1 ? "" : "s", plan.duration.count() / 1'000, plan.rate);
  if (clock_speed(plan) > 1) text += fmt::format(", clocks x{}", clock_speed(plan));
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

// The part of the run's explanation that is about this check.
std::string explanation_of(const Finding& finding, const std::filesystem::path& folder) {
  std::error_code missing;
  if (folder.empty() || !std::filesystem::exists(folder / "story.txt", missing)) return "";
  const std::string story = read_file(folder / "story.txt");
  const std::size_t heading = story.find("INVALID: " + finding.check);
  if (heading == std::string::npos) return "";
  const std::size_t start = story.find('\n', heading) + 1;
  return story.substr(
      start,
      std::min(story.find("\nINVALID: ", start), story.find("\nReproduce with", start)) - start);
}

// Enough attempts to see the finding 19 times in 20 at a rate a little below the measured one.
std::string reproducing_command(const Reproduction::Candidate& best, const Runner& runner) {
  const std::uint64_t attempts = best.hits == 0 ? 200 : 10 * (best.attempts / best.hits + 1);
  const unsigned threads = std::min(runner.default_threads(), 4U);
  return fmt::format("{} run --plan {} --attempts {} --threads {}",
                     shell_word(runner.output().program),
                     shell_word(best.example->folder / "plan.toml"), attempts, threads);
}

}  // namespace

std::vector<std::string> SearchFindings::add(const Trial& trial) {
  const auto attempt = attempts_.find(trial.request.seed);
  if (attempt == attempts_.end()) {
    ++runs_;
  } else {
    entries_.at(attempt->second.name).reproduction.learn(attempt->second.candidate, trial);
  }
  const RunRecord& record = trial.run.record;
  const bool is_unconfirmed = !confirms_liveness(record.plan) && attempt != attempts_.end();
  std::vector<std::string> fresh;
  for (const Finding& finding : trial.result.findings) {
    if (is_unconfirmed && checks::is_about_liveness(finding.check)) continue;
    auto entry = entries_.find(finding.name());
    if (entry == entries_.end()) {
      const Entry first{finding, Reproduction(finding, trial), {}, record.faults.size()};
      entry = entries_.emplace(finding.name(), first).first;
      fresh.push_back(finding.name());
    } else if (attempt == attempts_.end() && !entry->second.runs.contains(runs_)) {
      entry->second.reproduction.add_example(trial);
    }
    if (attempt == attempts_.end()) entry->second.runs.insert(runs_);
  }
  return fresh;
}

std::vector<const SearchFindings::Entry*> SearchFindings::ranked() const {
  std::vector<const Entry*> all;
  all.reserve(entries_.size());
  for (const auto& [name, entry] : entries_) all.push_back(&entry);
  std::ranges::stable_sort(all, {}, [](const Entry* entry) {
    return std::pair(causal_rank(entry->finding), -std::ssize(entry->runs));
  });
  return all;
}

// One defect shows as several anomalies of one checker. Beyond that, a finding belongs to another
// if it was never seen without it, and chance would explain that less than one time in twenty.
const SearchFindings::Entry* SearchFindings::cause_of(const Entry& entry) const {
  if (causal_rank(entry.finding) == 0) return nullptr;
  for (const Entry* other : ranked()) {
    if (other == &entry) break;
    const bool is_alike =
        causal_rank(entry.finding) == 2 && other->finding.check == entry.finding.check;
    const double share = static_cast<double>(other->runs.size()) / static_cast<double>(runs_);
    const bool follows = !entry.runs.empty() && std::ranges::includes(other->runs, entry.runs) &&
                         std::pow(share, static_cast<double>(entry.runs.size())) < 0.05;
    if (!is_alike && !follows) continue;
    const Entry* const root = cause_of(*other);
    return root != nullptr ? root : other;
  }
  return nullptr;
}

const SearchFindings::Entry* SearchFindings::neediest() const {
  const Entry* found = nullptr;
  for (const auto& [name, entry] : entries_) {
    if (entry.reproduction.is_done() || cause_of(entry) != nullptr) continue;
    if (found == nullptr || entry.reproduction.runs() < found->reproduction.runs()) found = &entry;
  }
  return found;
}

RunRequest SearchFindings::next_attempt() {
  const Entry* const chosen = neediest();
  const std::string name = (chosen != nullptr ? chosen : ranked().front())->finding.name();
  const std::uint64_t seed = first_attempt_seed + attempts_.size();
  Reproduction::Attempt attempt = entries_.at(name).reproduction.next(Random(seed));
  attempts_[seed] = {name, attempt.candidate};
  return {seed, std::move(attempt.plan)};
}

std::vector<Trial> SearchFindings::examples() const {
  std::vector<Trial> all;
  all.reserve(entries_.size());
  for (const auto& [name, entry] : entries_) all.push_back(*entry.reproduction.best().example);
  return all;
}

std::vector<HuntFinding> SearchFindings::report(const Runner& runner) const {
  std::vector<HuntFinding> findings;
  for (const Entry* entry : ranked()) {
    const Reproduction::Candidate& best = entry->reproduction.best();
    const Trial& example = *best.example;
    const RunRecord& record = example.run.record;
    const Entry* const cause = cause_of(*entry);
    findings.push_back(
        {.check = entry->finding.check,
         .name = entry->finding.name(),
         .runs = std::max<std::uint64_t>(entry->runs.size(), 1),
         .reasons = reasons_for(entry->finding, example.result),
         .folder = example.folder.lexically_relative(runner.output().runs_folder).string(),
         .settings = describe_settings(record.plan, runner.experiment().manifest),
         .command = reproducing_command(best, runner),
         .faults = record.faults,
         .first_size = entry->first_size,
         .attempts = best.attempts,
         .reproduced = best.hits,
         .cause = cause != nullptr ? cause->finding.name() : "",
         .failed_at = best.failed_at,
         .length = record.main_ended.value_or(Time(record.plan.duration)),
         .explanation = explanation_of(entry->finding, example.folder)});
  }
  return findings;
}

}  // namespace faultrig
