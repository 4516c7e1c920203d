#include "cli/suite_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>

#include "checkers/models/catalog.hpp"
#include "checkers/rules/rule.hpp"
#include "cli/maelstrom_options.hpp"
#include "cli/resolve/merge.hpp"
#include "harness/errors.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t shown_refusals = 8;
constexpr std::size_t kept_simulations = 2000;  // some 100 kB each

std::string beside_suite(const std::string& suite_file, const std::string& word) {
  const std::string path = (fs::path(suite_file).parent_path() / word).lexically_normal().string();
  return path.find('/') == std::string::npos ? "./" + path : path;
}

std::string from_folder_of(const std::string& suite_file, const std::string& word) {
  const bool is_path = names_manifest(word) || names_compose_file(word) || is_script_name(word);
  return is_path ? beside_suite(suite_file, word) : word;
}

// A program has no particular ending, so it is known by being there.
std::string target_from_folder_of(const std::string& suite_file, const std::string& word) {
  std::string path = beside_suite(suite_file, word);
  std::error_code missing;
  if (fs::is_regular_file(path, missing) && std::ranges::count(bundled_targets(), word) == 0)
    return path;
  return from_folder_of(suite_file, word);
}

RunFlags flags_of(const Cell& cell, const std::string& suite_file) {
  RunFlags flags;
  flags.target = target_from_folder_of(suite_file, cell.target);
  flags.plan = from_folder_of(suite_file, cell.plan);
  flags.fields = cell.fields;
  if (!cell.workload.empty()) {
    flags.fields["--workload"] = from_folder_of(suite_file, cell.workload);
  }
  if (const auto rules = flags.fields.find("--rules"); rules != flags.fields.end()) {
    std::vector<std::string> texts = split_rules(rules->second);
    for (std::string& text : texts) text = from_folder_of(suite_file, text);
    rules->second = fmt::format("{}", fmt::join(texts, "; "));
  }
  if (!cell.backend.empty()) flags.fields["--backend"] = cell.backend;
  if (!cell.faults.empty()) flags.faults = cell.faults;
  flags.bugs = cell.bugs;
  for (const Secret& setting : cell.settings) flags.settings.push_back(setting.reveal());
  flags.quiet = true;
  return flags;
}

// What all seeds of a combination have in common. Throws UsageError.
PlannedCell plan_combination(const RunFlags& flags) {
  RunFlags understood = flags;  // as a child process would read them
  understand_maelstrom(understood);
  Experiment experiment = resolve_experiment(understood, 1);
  PlannedCell planned;
  planned.backend = traits_of(experiment.plan.backend);
  planned.has_faults = !fault_words(experiment.plan).empty();
  std::vector<std::string> command = command_of_run(flags);
  command.front() = programs_folder() / "faultrig";
  command.emplace_back("--quiet");
  planned.command = std::make_shared<const std::vector<std::string>>(std::move(command));
  if (!planned.backend.is_simulated) {
    planned.min_duration = experiment.plan.duration;
  } else if (behind_stdio(experiment.manifest.command).empty()) {
    // The programs of other simulated nodes belong to the process that started them.
    planned.runner = make_runner(std::move(experiment), output_options(flags));
  }
  return planned;
}

}  // namespace

std::vector<PlannedCell> plan_cells(const Suite& suite, const std::vector<Cell>& cells) {
  std::map<std::string, PlannedCell> known;  // by all of the id but the seed
  std::vector<std::string> refusals;
  std::vector<PlannedCell> planned;
  for (const Cell& cell : cells) {
    const std::string combination = id_of(cell, "");
    const auto [at, is_new] = known.try_emplace(combination);
    if (is_new) {
      try {
        at->second = plan_combination(flags_of(cell, suite.file));
      } catch (const UsageError& error) {
        refusals.push_back(fmt::format("{}: {}", combination, error.what()));
      }
      if (known.size() > kept_simulations) at->second.runner.reset();
    }
    planned.emplace_back(at->second).cell = cell;
    if (!at->second.has_faults) {
      MinActivity& minimum = planned.back().cell.expectation.min_activity;
      minimum.faults = minimum.updates_under_faults = 0;
    }
  }
  if (refusals.empty()) return planned;
  const std::size_t count = refusals.size();
  if (count > shown_refusals) {
    refusals.resize(shown_refusals);
    refusals.push_back(fmt::format("... and {} more", count - shown_refusals));
  }
  throw UsageError(fmt::format("{} of the suite's combinations cannot run. Fix them, or skip them "
                               "in [[matrix.except]] with skip = \"the reason\".\n  {}",
                               count, fmt::join(refusals, "\n  ")),
                   "", suite.file, 1, 1);
}

void assign_cell_seed(PlannedCell& cell, std::uint64_t suite_seed) {
  cell.seed = cell.cell.seed.value_or(fresh_seed(suite_seed, cell.cell.id));
}

}  // namespace faultrig
