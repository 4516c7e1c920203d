// `faultrig list WHAT`: one line a thing, its name first.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "checkers/invariants/catalog.hpp"
#include "checkers/models/catalog.hpp"
#include "cli/commands.hpp"
#include "cli/runs_site.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/spellings.hpp"
#include "nemesis/nemesis.hpp"
#include "reports/words.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "runner/output.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// "  name   what it is": on a terminal the words wrap below themselves; who reads a pipe gets a
// line a thing.
void say_entry(const std::string& name, const std::string& words) {
  constexpr std::size_t fewest = 24;  // columns that are left for words
  const std::size_t columns = terminal_columns(stdout).value_or(0);
  if (words.empty() || columns < name.size() + fewest) {
    fmt::print("{}{}\n", name, words);
    return;
  }
  fmt::print("{}{}", name,
             wrapped(words, std::string(name.size(), ' '), columns).substr(name.size()));
}

// One line for each target, or a single target with its planted bugs.
void list_targets(const std::string& only) {
  for (const std::string& name : only.empty() ? bundled_targets() : std::vector{only}) {
    const TargetManifest manifest = find_target(name);
    say_entry(fmt::format("{:<17} ", name), manifest.summary);
    if (only.empty()) continue;
    for (const PlantedBug& bug : manifest.bugs) {
      say_entry(fmt::format("  --bug {:<34} ", bug.name), bug.summary);
    }
  }
  if (only.empty() && terminal_columns(stdout)) {
    fmt::print("\n`faultrig list targets NAME` shows the planted bugs of a target.\n");
  }
}

void list_faults(const std::optional<std::string>& backend) {
  if (backend) refuse_unknown_backend(*backend);
  fmt::print("{}\n", swarm_word);
  say_entry(fmt::format("  {:<28} ", swarm_word), std::string(swarm_summary));
  std::string family;
  for (const FaultDescription& fault : fault_catalog()) {
    if (fault.family_name() != family) fmt::print("{}\n", family = fault.family_name());
    const std::string why = backend ? obstacle(fault, *backend) : "";
    if (why.empty()) {
      say_entry(fmt::format("  {:<28} ", fault.name), std::string(fault.summary));
      const std::string some = backend ? partial_obstacle(fault, *backend) : "";
      if (!some.empty()) say_entry(std::string(31, ' '), "but " + some);
    } else {
      say_entry(fmt::format("  {:<28} ", fault.name),
                fmt::format("not on {}: {}", shown_backend(*backend), why));
    }
  }
}

void list_backends() {
  for (const std::string& name : backend_names()) {
    say_entry(fmt::format("{:<11} ", shown_backend(name)), std::string(summary_of_backend(name)));
  }
}

void list_workloads() {
  constexpr std::size_t width = 80;
  const std::string indent(17, ' ');
  for (const WorkloadDescription& workload : workload_catalog()) {
    fmt::print("{:<16} {}", workload.name,
               wrapped(workload.summary, indent, width).substr(indent.size()));
    const std::string promises =
        workload.promises.empty() ? "" : fmt::format(" ({})", fmt::join(workload.promises, ", "));
    fmt::print("{}", wrapped(fmt::format("needs: {}{}", workload.needs, promises), indent, width));
    fmt::print("{}",
               wrapped(fmt::format("faults: {}", fmt::join(workload.faults, ", ")), indent, width));
  }
}

void list_plans() {
  for (const std::string& name : bundled_plans()) {
    const RunPlan plan = find_plan(name);
    const std::string bugs =
        plan.bugs.empty() ? "" : fmt::format("  bug {}", fmt::join(plan.bugs, ", "));
    fmt::print("{:<44} {:<9}{}\n", name, plan.label, bugs);
  }
}

// What verdict.json says, or why there is none.
std::string outcome_of_run(const fs::path& folder) {
  try {
    const StoredResult stored = read_run_result(folder);
    const bool has_started = fs::exists(folder / "history.jsonl");
    if (stored.state == StoredResult::State::no_verdict && !has_started) return "did not start";
    return std::string(stored.label());
  } catch (const EnvironmentError&) {
    return "unreadable";
  }
}

ExitCode list_runs(const std::string& runs_folder) {
  const std::vector<fs::path> folders = listed_runs(runs_folder);
  for (const fs::path& folder : folders) {
    fmt::print("{:<40} {}\n", folder.string(), outcome_of_run(folder));
  }
  if (folders.empty()) fmt::print(stderr, "no runs in {}\n", runs_folder);
  return folders.empty() ? ExitCode::nothing_selected : ExitCode::valid;
}

}  // namespace

const std::vector<std::string>& listable() {
  static const std::vector<std::string> words = {"targets", "workloads", "faults", "backends",
                                                 "models",  "checkers",  "plans",  "runs"};
  return words;
}

ExitCode list_command(const ListFlags& flags) {
  if (!flags.name.empty() && flags.what != "targets") {
    throw UsageError(fmt::format("unexpected argument `{}`", flags.name),
                     "only `faultrig list targets` takes a name");
  }
  if (flags.what == "targets") {
    list_targets(flags.name);
  } else if (flags.what == "workloads") {
    list_workloads();
  } else if (flags.what == "faults") {
    list_faults(flags.backend ? std::optional(stored_backend(*flags.backend)) : std::nullopt);
  } else if (flags.what == "backends") {
    list_backends();
  } else if (flags.what == "models") {
    for (const auto& model : model_catalog()) {
      say_entry(fmt::format("{:<16} ", model.name),
                fmt::format("{}: {}", model.summary, fmt::join(model.operations, ", ")));
    }
  } else if (flags.what == "checkers") {
    for (const auto& checker : invariant_catalog()) {
      say_entry(fmt::format("{:<14} ", checker.name), std::string(checker.summary));
    }
  } else if (flags.what == "plans") {
    list_plans();
  } else if (flags.what == "runs") {
    return list_runs(flags.runs_folder);
  } else {
    throw UsageError(fmt::format("cannot list `{}`", flags.what),
                     did_you_mean(flags.what, listable()));
  }
  return ExitCode::valid;
}

}  // namespace faultrig
