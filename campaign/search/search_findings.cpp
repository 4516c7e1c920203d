#include "campaign/search/search_findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

#include "campaign/branches.hpp"
#include "checkers/built_in_checks.hpp"
#include "experiment/run_folder.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/run/service.hpp"
#include "harness/store.hpp"
#include "nemesis/script.hpp"
#include "runner/backend.hpp"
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
    // These follow from the manifest's unsupported operations and its requests.
    if (name.ends_with("_weight") || name == "whole_reads" || name == "merged_reads") continue;
    if (name == "readers" && option.value == Value(0)) continue;  // as in every light run
    text += fmt::format(", {} = {}", name, option.value.to_string());
  }
  const auto& defaults = manifest.options.entries();
  for (const auto& [name, option] : plan.target_options.entries()) {
    const auto default_value = defaults.find(name);
    if (default_value != defaults.end() && default_value->second.value == option.value) continue;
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

// What a plan must show to reproduce the finding. One defect causes several anomalies in histories,
// but each way of not recovering is a bug of its own.
Finding goal_for(const Finding& finding) {
  return finding.check == checks::recovery ? finding : *failure_of({&finding, 1});
}

// Enough attempts to see the finding 19 times in 20 at a rate a little below the measured one.
std::string reproducing_command(const Finding& finding, const Reproduction::Candidate& best,
                                const Runner& runner) {
  const std::uint64_t attempts = best.hits == 0 ? 200 : 10 * (best.attempts / best.hits + 1);
  const unsigned threads = std::min(runner.default_threads(), 4U);
  return fmt::format("{} run --plan {} --attempts {} --threads {} --set {}",
                     shell_word(runner.output().program),
                     shell_word(best.example->folder / "plan.toml"), attempts, threads,
                     shell_word("expect.finding=" + goal_for(finding).name()));
}

constexpr std::size_t small_plan = 5;       // faults
constexpr std::size_t max_examples = 24;    // each holds a run folder
constexpr std::uint64_t min_attempts = 10;  // for a rate
constexpr std::uint64_t min_hits = 3;       // for a rate from fewer attempts
constexpr std::uint64_t max_attempts = 24;  // to confirm one candidate
constexpr std::uint64_t max_reproducing_runs = 400;

std::int64_t whole_ms(Duration time) {
  return std::chrono::ceil<std::chrono::milliseconds>(time).count();
}

// `count` of the faults, in their order. The failure came right after the last one if
// `ends_at_failure`.
std::vector<const FaultRecord*> choose_faults(std::vector<const FaultRecord*> faults,
                                              std::size_t count, bool ends_at_failure,
                                              Random& random) {
  if (!ends_at_failure && random.chance({2, 3})) {
    faults.resize(count + random.below(faults.size() - count + 1));
  }
  // Faults that were active until late are the suspects, also one that began long before.
  const Time cut = faults.back()->started;
  std::ranges::stable_sort(faults, std::greater(), [&](const FaultRecord* fault) {
    return std::pair(std::min(fault->ended.value_or(cut), cut), fault->started);
  });
  faults.resize(std::min(faults.size(), count + random.below(2 * count + 1)));
  random.shuffle(faults);
  faults.resize(count);
  std::ranges::sort(faults, {}, &FaultRecord::id);
  return faults;
}

// When a node responded for the last time, or else when the cluster served its last request, if
// that was before healing. The faults that were active then may have hidden the actual moment, so
// it is the end of the last of them.
std::optional<Time> time_of_hang(const Trial& trial) {
  const RunRecord& record = trial.run.record;
  if (trial.folder.empty() || !record.main_ended) return std::nullopt;
  std::map<std::string, Time> responded;
  Time served{};
  const History history = history_of_run(trial.folder);
  for (const Operation& operation : history.operations()) {
    const std::string_view error = operation.error ? *operation.error : std::string_view();
    if (!operation.complete_time || transport_failure_of(error)) continue;
    if (error_prefix(error) == cut_off_word) continue;
    responded[operation.node] = std::max(responded[operation.node], *operation.complete_time);
    if (operation.outcome == Outcome::ok) served = std::max(served, *operation.complete_time);
  }
  Time last = served;
  for (const auto& [node, time] : responded) last = std::min(last, time);
  Time hang = last;
  for (const FaultRecord& fault : record.faults) {
    if (fault.started <= last && fault.kind != "stall")
      hang = std::max(hang, fault.ended.value_or(last));
  }
  // A fault that began a moment later may have been the first reason for the silence.
  return last < *record.main_ended ? std::optional(hang + record.plan.timeout) : std::nullopt;
}

std::optional<Time> time_of(const Finding& finding, const Trial& trial) {
  const RunRecord& record = trial.run.record;
  if (finding.check == checks::recovery) return time_of_hang(trial);
  if (finding.check == checks::progress && record.progress)
    return record.progress->begun + record.progress->within;
  if (finding.check == checks::invariants) {
    const auto& all = record.broken_invariants;
    const auto broken = std::ranges::find(all, finding.detail, &BrokenInvariant::property);
    if (broken != all.end()) return broken->at;
  }
  if (finding.check == checks::crashes && record.crashes) {
    const auto& all = record.crashes->distinct;
    const auto crash = std::ranges::find(all, finding.detail, &Crash::identity);
    if (crash != all.end()) return crash->at;
  }
  return std::nullopt;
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
  const bool had_short_wait = !confirms_liveness(record.plan) && attempt != attempts_.end();
  std::vector<std::string> fresh;
  for (const Finding& finding : trial.result.findings) {
    if (had_short_wait && checks::is_about_liveness(finding.check)) continue;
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

std::vector<std::string> SearchFindings::add_control(const Trial& trial) {
  std::vector<std::string> fresh;
  for (const Finding& finding : trial.result.findings) {
    if (entries_.contains(finding.name())) continue;
    const Entry first{finding, Reproduction(finding, trial), {}, trial.run.record.faults.size()};
    entries_.emplace(finding.name(), first);
    fresh.push_back(finding.name());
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

std::vector<SearchFinding> SearchFindings::report(const Runner& runner) const {
  std::vector<SearchFinding> findings;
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
         .command = reproducing_command(entry->finding, best, runner),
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

Reproduction::Reproduction(Finding finding, const Trial& first) : finding_(std::move(finding)) {
  add_example(first);
}

// A run that was cut short has few faults only for that reason.
std::size_t Reproduction::size_of(std::size_t candidate) const {
  const Trial& example = *candidates_[candidate].example;
  return example.was_cancelled ? SIZE_MAX : example.run.record.faults.size();
}

void Reproduction::add_example(const Trial& trial) {
  if (shown_.size() >= max_examples / 2 &&
      trial.run.record.faults.size() >= size_of(shown_.back())) {
    return;
  }
  candidates_.push_back({trial.request.plan.value_or(trial.run.record.plan)});
  learn(candidates_.size() - 1, trial);
}

void Reproduction::learn(std::size_t index, const Trial& trial) {
  Candidate& candidate = candidates_[index];
  const bool is_shown = shows_failure(trial.result.findings, goal_for(finding_));
  if (candidate.example) {
    ++candidate.attempts;
    if (is_shown) ++candidate.hits;
    if (is_shown && !confirms_liveness(candidate.example->run.record.plan)) {
      candidate.example = trial;
    }
    return;
  }
  if (!is_shown) {
    ++failed_in_a_row_;
    candidate.plan = {};
    return;
  }
  candidate.example = trial;
  candidate.failed_at = time_of(finding_, trial);
  if (shown_.empty() || size_of(index) < size_of(shown_.front())) failed_in_a_row_ = 0;
  const auto size = [this](std::size_t one) { return size_of(one); };
  shown_.insert(std::ranges::upper_bound(shown_, size_of(index), {}, size), index);
  if (shown_.size() <= max_examples || shown_.back() == best_index()) return;
  candidates_[shown_.back()].example.reset();
  shown_.pop_back();
}

std::size_t Reproduction::best_index() const {
  const auto confirmed =
      std::ranges::find_if(shown_, [this](std::size_t one) { return candidates_[one].hits > 0; });
  if (confirmed != shown_.end()) return *confirmed;
  const auto counts = std::ranges::find_if(shown_, [this](std::size_t one) {
    return confirms_liveness(candidates_[one].example->run.record.plan);
  });
  return counts != shown_.end() ? *counts : shown_.front();
}

// The candidates that would be better than the best take turns.
std::optional<std::size_t> Reproduction::next_to_confirm() const {
  const bool has_small_plan = best().hits > 0 && size_of(best_index()) <= small_plan;
  const std::uint64_t limit = has_small_plan ? max_attempts / 6 : max_attempts;
  std::optional<std::size_t> next;
  const auto cost = [this](std::size_t one) {
    return static_cast<double>(candidates_[one].started + 2) * static_cast<double>(size_of(one));
  };
  for (const std::size_t index : shown_) {
    const Candidate& candidate = candidates_[index];
    if (candidate.hits > 0) break;
    if (candidate.started < limit && (!next || cost(index) < cost(*next))) next = index;
  }
  return next;
}

bool Reproduction::is_done() const {
  if (runs_ >= max_reproducing_runs) return true;
  const std::size_t size = size_of(best_index());
  if (size == 0 && best().hits > 0) return true;
  // A small plan is good enough, and the runs are better spent on other bugs.
  const std::uint64_t max_failures = size <= 1 ? 0 : size <= small_plan ? 4 : 100;
  const bool has_rate = best().attempts >= min_attempts || best().hits >= min_hits;
  return has_rate && failed_in_a_row_ >= max_failures && !next_to_confirm();
}

Reproduction::Attempt Reproduction::repeat(std::size_t candidate) {
  ++candidates_[candidate].started;
  RunPlan plan = candidates_[candidate].plan;
  if (!confirms_liveness(plan)) own_backend_options(plan).set("confirm", true);
  return {candidate, std::move(plan)};
}

Reproduction::Attempt Reproduction::next(Random random) {
  ++runs_;
  const std::size_t best = best_index();
  if (runs_ == 1 && size_of(best) > 0) {
    candidates_.push_back({plan_without_faults(candidates_[best])});
    return {candidates_.size() - 1, candidates_.back().plan};
  }
  // A large plan is only worth repeating while no small one has been found.
  const auto odds = [this](std::size_t one) {
    return Ratio{size_of(one) <= small_plan ? 4U : 1U, 6};
  };
  const std::optional<std::size_t> unconfirmed = next_to_confirm();
  if (unconfirmed && random.chance(odds(*unconfirmed))) return repeat(*unconfirmed);
  if (candidates_[best].started < min_attempts && random.chance(odds(best))) return repeat(best);
  const std::size_t parent = random.chance({1, 2}) ? shown_.front() : random.pick(shown_);
  if (size_of(best) == 0 || size_of(parent) == 0) return repeat(unconfirmed.value_or(best));
  candidates_.push_back({smaller_plan(candidates_[parent], random)});
  return {candidates_.size() - 1, candidates_.back().plan};
}

RunPlan Reproduction::plan_without_faults(const Candidate& candidate) const {
  const Trial& parent = *candidate.example;
  const RunRecord& record = parent.run.record;
  RunPlan plan = derived_plan(parent.request.plan.value_or(record.plan), "shrunk");
  plan.expected_verdict = "invalid";
  plan.expected_checker = finding_.check;
  // A full wait takes a minute, so only candidates that seem to work get one.
  if (checks::is_about_liveness(finding_.check) && traits_of(plan.backend).runs_in_namespaces) {
    own_backend_options(plan).set("confirm", false);
  }
  plan.fault_script.clear();
  plan.faults.clear();
  return plan;
}

RunPlan Reproduction::smaller_plan(const Candidate& candidate, Random& random) const {
  const RunRecord& record = candidate.example->run.record;
  RunPlan plan = plan_without_faults(candidate);
  const std::optional<Time> failed = candidate.failed_at;
  const Time ready = record.ready.value_or(Time{});
  const Time end =
      std::min(failed.value_or(Time::max()), record.main_ended.value_or(ready + plan.duration));
  std::vector<const FaultRecord*> faults;
  for (const FaultRecord& fault : record.faults) {
    if (!fault.order.is_nil() && fault.started <= end) faults.push_back(&fault);
  }
  if (faults.empty()) return plan;

  const std::size_t limit =
      std::min(faults.size(), std::max<std::size_t>(size_of(best_index()), 2) - 1);
  const std::size_t most = random.chance({3, 4}) ? std::min(limit, small_plan) : limit;
  const std::size_t count = 1 + std::max(random.below(most), random.below(most));
  const std::vector<const FaultRecord*> chosen =
      choose_faults(faults, count, failed && *failed == end, random);

  // Half of the plans skip the time before their faults, which may only have filled the log.
  constexpr Duration lead_time = std::chrono::seconds(2);
  Time first = chosen.back()->started, last = first;
  for (const FaultRecord* fault : chosen) {
    const Time ended = std::min(fault->ended.value_or(end), end);
    if (fault->kind == "stall") continue;  // it is active throughout
    first = std::min(first, fault->started);
    last = std::max(last, ended);
  }
  const Duration skipped =
      random.chance({1, 2}) ? std::max(Duration{}, first - ready - lead_time) : Duration{};
  for (const FaultRecord* fault : chosen) {
    Options step = repeatable_step(*fault, record.main_ended.value_or(end));
    const std::int64_t at = step.integer("at_ms", 0, 0, INT64_MAX);
    step.set("at_ms", std::max(std::min(at, whole_ms(lead_time)), at - whole_ms(skipped)));
    plan.fault_script.push_back(std::move(step));
  }
  plan.duration = std::min(plan.duration,
                           std::chrono::milliseconds(whole_ms(last - ready - skipped + lead_time)));
  return plan;
}

}  // namespace faultrig
