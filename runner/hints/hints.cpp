#include "runner/hints/hints.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "experiment/rule_watch.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/store.hpp"
#include "nemesis/targets.hpp"
#include "reports/words.hpp"
#include "runner/backend.hpp"
#include "runner/hints/sightings.hpp"
#include "runner/hints/signature.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

// The families that the backend can inject with so many nodes, and that the plan does not name.
std::vector<std::string> untried_families(const RunPlan& plan, std::size_t nodes) {
  std::vector<std::string> families = fault_families();
  const std::vector<std::string> words = fault_words(plan);
  std::erase_if(families, [&](const std::string& family) {
    const bool is_possible = std::ranges::any_of(fault_catalog(), [&](const auto& fault) {
      return fault.family_name() == family && fault.use == FaultUse::ordinary &&
             obstacle(fault, plan.backend).empty();
    });
    return !is_possible || useful_kinds(family, nodes).empty() ||
           std::ranges::any_of(words, [&](const std::string& word) {
             const FaultDescription* named = find_fault(word);
             return word == swarm_word || word == family ||
                    (named != nullptr && named->family_name() == family);
           });
  });
  return families;
}

// A valid seed says little about the others if it drew few faults, or if a bug is planted.
std::vector<std::string> hints_about_other_seeds(const RunRecord& record) {
  constexpr std::size_t few = 2;
  const RunPlan& plan = record.plan;
  if (!plan.bugs.empty()) {
    return {fmt::format(
        "The planted bug did not show up with seed {}; `{} --until-anomaly` tries other seeds.",
        *plan.seed, record.repeat_with)};
  }
  std::set<std::string> kinds;
  for (const FaultRecord& fault : record.faults) kinds.insert(fault.kind);
  if (std::ranges::count(plan.faults, swarm_word) == 0 || kinds.size() > few) return {};
  return {
      fmt::format("Seed {} chose {}; other seeds choose other faults.", *plan.seed,
                  kinds.empty() ? "no faults" : fmt::format("only {}", fmt::join(kinds, ", ")))};
}

// The known bugs that the failure resembles, by the signatures that come with the target.
std::vector<std::string> hints_about_failure(const JudgedRun& run, const TargetManifest& manifest) {
  const auto file = std::filesystem::path(manifest.file).parent_path() / "signatures.jsonl";
  if (!std::filesystem::exists(file)) return {};
  const auto records = read_signatures(read_file(file), file.string());
  return hint_words(compare(signature_of(run), records), manifest);
}

}  // namespace

void add_untried_faults_hint(JudgedRun& run) {
  if (run.judgement.validity != Validity::valid || !run.record.hints.empty()) return;
  const std::vector<std::string> untried =
      untried_families(run.record.plan, run.record.nodes.size());
  if (untried.empty()) return;
  // The run's own faults stay in the list, or the next run's hint would lead back to them.
  const std::vector<std::string> families = fault_families();
  std::vector<std::string> suggested;
  for (const std::string& word : run.record.plan.faults) {
    if (find_fault(word) != nullptr || std::ranges::count(families, word) > 0) {
      suggested.push_back(word);
    }
  }
  suggested.insert(suggested.end(), untried.begin(), untried.end());
  run.record.hints.push_back(
      fmt::format("{} faults were not tried in this run; add them with --faults {}",
                  listed(untried), fmt::join(suggested, ",")));
}

void add_planted_bug_hint(JudgedRun& run, const TargetManifest& manifest) {
  const RunPlan& plan = run.record.plan;
  if (run.judgement.validity == Validity::invalid || plan.bugs.size() != 1) return;
  const std::string bug = plan.bugs.front().substr(0, plan.bugs.front().find('@'));
  const auto folder = std::filesystem::path(manifest.file).parent_path();
  std::error_code missing;
  if (!std::filesystem::exists(folder / "selftest" / (bug + ".toml"), missing)) return;
  const std::string command =
      fmt::format("faultrig run {} --bug {}", shell_word(plan.target), shell_word(bug));
  const std::string simulated = fmt::format("`{} --backend sim --until-anomaly`", command);
  run.record.hints.push_back(
      std::filesystem::exists(folder / "plans" / (bug + ".toml"), missing)
          ? fmt::format(
                "The planted bug did not show up. `{}` usually shows it, and {} always does.",
                command, simulated)
          : fmt::format("The planted bug did not show up, and has no live plan. {} shows it.",
                        simulated));
}

void add_simulation_hints(JudgedRun& run, const TargetManifest& manifest, const RunNotes& notes) {
  std::vector<std::string>& hints = run.record.hints;
  hints.clear();
  if (run.judgement.validity == Validity::invalid) hints = hints_about_failure(run, manifest);
  if (run.judgement.validity != Validity::valid) return;
  hints = hints_about_other_seeds(run.record);
  const std::ptrdiff_t position = std::ssize(hints);
  add_untried_faults_hint(run);
  EventCoverage sightings(manifest.leader_event, events_of(read_rules(manifest, run.record.plan)));
  sightings.add(notes, run.record.faults, long_waits(run.history.operations()));
  for (const CoverageGap& never : sightings.gaps_of_named_events(1)) {
    hints.insert(hints.begin() + position,
                 fmt::format("never seen: {} (try {})", never.what, never.reached_by));
  }
}

}  // namespace faultrig
