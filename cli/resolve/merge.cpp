#include "cli/resolve/merge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string_view>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "cli/check_limit.hpp"
#include "cli/commands.hpp"
#include "cli/maelstrom_options.hpp"
#include "experiment/checked_run.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/spellings.hpp"
#include "live/clients/secrets.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "runner/output.hpp"

namespace faultrig {

// Returns a plan that triggers the bug of `--bug NAME`, without the bug itself and without the
// expected verdict. A simulation uses targets/SYSTEM/selftest/NAME.toml. A live run uses
// plans/NAME.toml with its attempts or, if that is missing, the workload, options, rules and fault
// kinds of the simulation's plan.
//
// Returns nothing if the flags give a plan, not exactly one bug, a live search, or another workload
// for a bug that has no live plan. Throws UsageError if the file cannot be read.
std::optional<RunPlan> plan_for_bug(const RunFlags& flags);

namespace {

namespace fs = std::filesystem;

std::string value_of(const RunFlags& flags, const std::string& flag) {
  const auto given = flags.fields.find(flag);
  return given == flags.fields.end() ? "" : given->second;
}

// Returns the bug's name without its @node, or an empty string unless the flags give exactly one.
std::string only_bug(const RunFlags& flags) {
  if (flags.bugs.size() != 1) return "";
  const std::string& bug = flags.bugs.front();
  const std::string name = bug.substr(0, bug.find('@'));
  return is_run_name(name) ? name : "";  // it becomes a part of a path
}

fs::path folder_of(const std::string& target) {
  return names_manifest(target) ? fs::path(target).parent_path() : targets_folder() / target;
}

// Returns the parts of a simulation's plan that carry over to another backend.
RunPlan for_live_runs(const RunPlan& bug_plan, std::string_view backend) {
  RunPlan plan;
  plan.workload = bug_plan.workload;
  plan.workload_options = bug_plan.workload_options;
  plan.target_options = bug_plan.target_options;
  plan.rules = bug_plan.rules;
  // these files are relative to the plan
  for (const char* path : {"run.workload", "check.rules"}) {
    if (bug_plan.places.contains(path)) plan.places[path] = bug_plan.places.at(path);
  }
  const bool supports_all_faults =
      std::ranges::all_of(bug_plan.faults, [&](const std::string& name) {
        const FaultDescription* fault = find_fault(name);
        return fault != nullptr && obstacle(*fault, std::string(backend)).empty();
      });
  if (!bug_plan.faults.empty() && supports_all_faults) {
    plan.faults = bug_plan.faults;
    plan.has_given_faults = true;
  }
  return plan;
}

// Removes the faults along with their timing, which would not suit those of --faults.
void clear_faults(RunPlan& plan) {
  plan.faults.clear();
  plan.nemesis_options = {};
  plan.fault_options.clear();
  plan.fault_script.clear();
}

// Splits a comma-separated list, trims the items and drops empty ones.
std::vector<std::string> split_comma_list(std::string_view text) {
  std::vector<std::string> items;
  for (const std::string_view part : strings::split(text, ',')) {
    if (const auto item = strings::trim(part, " "); !item.empty()) items.emplace_back(item);
  }
  return items;
}

std::uint64_t parse_seed(const std::string& text) {
  if (const auto seed = whole<std::uint64_t>(text)) return *seed;
  throw UsageError(fmt::format("--seed `{}` is not an integer between 0 and {}", text, UINT64_MAX));
}

Options& options_of_table(RunPlan& plan, const std::string& table) {
  if (table == "target") return plan.target_options;
  if (table == "workload") return plan.workload_options;
  if (table == "client") return plan.client_options;
  if (table == "nemesis") return plan.nemesis_options;
  if (table.starts_with("nemesis.")) {
    for (Options& options : plan.fault_options) {
      if (options.table() == table) return options;
    }
    return plan.fault_options.emplace_back("--set", table);
  }
  const std::string backend = stored_backend(table);
  if (strings::is_among(backend, backend_names())) {
    return plan.backend_options.try_emplace(backend, "--set", table).first->second;
  }
  throw UsageError(fmt::format("--set: unknown table `{}`", table),
                   fmt::format("the tables are target, client, workload, nemesis, nemesis.FAMILY, "
                               "{}; all other settings have their own flags",
                               fmt::join(shown_backend_names(), ", ")));
}

// Applies one `--set TABLE.KEY=VALUE`.
void apply_setting(RunPlan& plan, const std::string& setting) {
  const auto equals = setting.find('=');
  const auto dot = setting.rfind('.', equals);
  if (equals == std::string::npos || dot == std::string::npos || dot == 0) {
    throw UsageError(fmt::format("--set {}: expected TABLE.KEY=VALUE",
                                 replace_secrets_in_setting(setting, secret_stars)),
                     "for example --set nemesis.partition.duration_ms=5000");
  }
  const std::string table = setting.substr(0, dot);
  const std::string_view text = std::string_view(setting).substr(equals + 1);
  if (setting.starts_with("expect.finding=")) {
    plan.expected_verdict = "invalid";
    plan.expected_checker.clear();
    plan.expected_finding = text;
    return;
  }
  if (setting.starts_with("nemesis.script=")) {
    throw UsageError("--set cannot give a fault script",
                     "write `script` in the table [nemesis] of a plan, and pass that with --plan");
  }
  Value value = setting_value(text);
  // As a number, 12.10 would become 12.1.
  if (setting.starts_with("target.version=") && value.kind() == Value::Kind::real) value = text;
  options_of_table(plan, table)
      .set(stored_key(table, setting.substr(dot + 1, equals - dot - 1)), std::move(value));
}

// Plans store the checkers' memory limit in megabytes.
std::uint64_t round_up_to_megabytes(std::uint64_t bytes) {
  constexpr std::uint64_t megabyte = std::uint64_t{1} << 20;
  return (bytes + megabyte - 1) / megabyte * megabyte;
}

// Clears a setting's location, so that an error in a flag does not point into the plan file.
void mark_set_by_flag(RunPlan& plan, const std::string& path) { plan.places[path] = {}; }

void apply_fields(RunPlan& plan, const RunFlags& flags) {
  for (const PlanField& field : plan_fields) {
    const auto given = flags.fields.find(std::string(field.flag));
    if (given == flags.fields.end()) continue;
    set_field(field, given->second, plan);
    mark_set_by_flag(plan, fmt::format("{}.{}", field.table, field.key));
  }
}

void apply_faults(RunPlan& plan, const std::string& faults) {
  mark_set_by_flag(plan, "nemesis.faults");
  plan.has_given_faults = true;
  plan.fault_script.clear();
  if (plan.nemesis_options.has("scripted")) plan.nemesis_options.set("scripted", false);
  plan.faults = split_comma_list(faults);
  if (plan.faults.empty()) {
    throw UsageError(fmt::format("--faults `{}` does not contain any fault", faults),
                     "see `faultrig list faults`, or use --faults none to run without faults");
  }
  if (faults == "none") plan.faults.clear();
}

// `--bug none` turns a plan into its own control. The expected verdict was due to the bugs.
void clear_bugs(RunPlan& plan) {
  if (plan.bugs.empty()) return;
  plan.bugs.clear();
  plan.expected_verdict.clear();
  plan.expected_checker.clear();
  plan.expected_finding.clear();
}

void apply_flags(RunPlan& plan, const RunFlags& flags) {
  if (!flags.target.empty()) {
    plan.target = flags.target;
    mark_set_by_flag(plan, "run.target");
  }
  if (flags.name) {
    if (!is_run_name(*flags.name)) {
      throw UsageError(fmt::format("--name `{}` is not a valid folder name", *flags.name),
                       "use letters, digits, - and _");
    }
    plan.name = *flags.name;
  }
  apply_fields(plan, flags);
  if (flags.seed) plan.seed = parse_seed(*flags.seed);
  if (flags.check_limit) {
    CheckBudget budget = budget_of(plan);
    apply_check_limit(*flags.check_limit, budget);
    plan.check_steps = budget.steps;
    plan.check_bytes = round_up_to_megabytes(budget.bytes);
  }
  if (flags.faults) apply_faults(plan, *flags.faults);
  if (!flags.bugs.empty()) mark_set_by_flag(plan, "target.bugs");
  for (const std::string& bug : flags.bugs) {
    if (bug == "none") {
      clear_bugs(plan);
      continue;
    }
    for (std::string& name : split_comma_list(bug)) plan.bugs.push_back(std::move(name));
  }
  for (const std::string& setting : flags.settings) apply_setting(plan, setting);
  if (!flags.hosts) return;
  if (!traits_of(plan.backend).uses_remote_hosts)
    throw UsageError("--hosts only applies to the ssh backend", "add --backend ssh");
  // An absolute path lets the stored plan run from any folder.
  options_of_table(plan, "ssh").set("hosts_file", std::filesystem::absolute(*flags.hosts).string());
}

// Returns the shell command that repeats the run, with its secrets concealed.
std::string command_without_seed(RunFlags flags, const RunPlan& plan) {
  if (!secrets_in("", flags.target).empty()) flags.target = plan.target;
  for (std::string& setting : flags.settings) setting = live::concealed_setting(setting, plan);
  std::string command;
  for (const std::string& argument : command_of_run(flags)) {
    command += (command.empty() ? "" : " ") + shell_word(argument);
  }
  return command;
}

}  // namespace

std::optional<RunPlan> plan_for_bug(const RunFlags& flags) {
  const std::string bug = only_bug(flags);
  if (bug.empty() || !flags.plan.empty()) return std::nullopt;
  const std::string given_backend = stored_backend(value_of(flags, "--backend"));
  const std::string backend = given_backend.empty() ? RunPlan().backend : given_backend;
  const BackendTraits traits = traits_of(backend);
  if (flags.search && !traits.is_deterministic) return std::nullopt;
  const fs::path live_file = folder_of(flags.target) / "plans" / (bug + ".toml");
  std::error_code ignored;
  const bool has_live_plan = !traits.is_deterministic && fs::exists(live_file, ignored);
  const fs::path file =
      has_live_plan ? live_file : folder_of(flags.target) / "selftest" / (bug + ".toml");
  if (!fs::exists(file, ignored)) return std::nullopt;
  RunPlan plan = read_plan_file(file);
  const std::string workload = value_of(flags, "--workload");
  const bool is_same_workload =
      workload == plan.workload || workload == fs::path(plan.workload).filename();
  if (!workload.empty() && !is_same_workload) {
    if (!has_live_plan) return std::nullopt;
    plan.workload_options = plan.target_options = {};  // they were chosen for the other workload
  }
  const auto attempts = has_live_plan && !flags.faults ? plan.expected_attempts : 1;
  if (has_live_plan || given_backend == plan.backend) {
    plan.has_given_faults = true;
  } else {
    plan = for_live_runs(plan, backend);
  }
  if (flags.faults) clear_faults(plan);
  plan.name.clear();
  plan.label.clear();
  plan.bugs.clear();
  plan.clear_expectation();
  plan.expected_attempts = attempts;
  return plan;
}

RunPlan merged_plan(const RunFlags& flags) {
  if (flags.target.empty() && flags.plan.empty()) {
    throw UsageError("nothing to run",
                     "give a target (faultrig run raft_kv) or a plan (--plan FILE)");
  }
  RunPlan plan;
  const auto backend = flags.fields.find("--backend");
  if (!flags.plan.empty()) {
    plan = find_plan(flags.plan,
                     flags.target.empty() ? TargetComes::in_the_plan : TargetComes::by_a_flag);
  } else if (std::optional<RunPlan> bug_plan = plan_for_bug(flags)) {
    plan = std::move(*bug_plan);
  } else if (backend != flags.fields.end() && traits_of(backend->second).is_simulated) {
    plan.duration = std::chrono::seconds(10);
    plan.rate = 200;
  }
  apply_flags(plan, flags);
  if (plan.target.empty()) throw UsageError("the plan has no target", "add target = \"...\"");
  translate_maelstrom_workload(plan);
  check_goals(plan);
  live::conceal_secrets(plan, {secrets_folder(), traits_of(plan.backend).runs_in_vm});
  return plan;
}

std::vector<std::string> command_of_run(const RunFlags& flags) {
  std::vector<std::string> command = {flags.program, "run"};
  const auto add = [&](std::string_view flag, const std::optional<std::string>& value) {
    if (value) command.insert(command.end(), {std::string(flag), *value});
  };
  if (!flags.target.empty()) command.push_back(flags.target);
  if (!flags.plan.empty()) add("--plan", flags.plan);
  for (const std::string& bug : flags.bugs) add("--bug", bug);
  add("--faults", flags.faults);
  for (const PlanField& field : plan_fields) {
    const auto given = flags.fields.find(std::string(field.flag));
    // The [expect] flags apply to a whole campaign, not to one run.
    if (given == flags.fields.end() || field.table == "expect") continue;
    command.emplace_back(field.flag);
    if (!type_of(field).empty()) command.push_back(given->second);
  }
  add("--hosts", flags.hosts);
  for (const std::string& setting : flags.settings) add("--set", setting);
  add("--check-limit", flags.check_limit);
  return command;
}

PlanSource source_of(const RunFlags& flags) {
  return flags.plan.empty() ? PlanSource::flags : PlanSource::file;
}

Experiment resolve_experiment(const RunFlags& flags, std::uint64_t fresh_seed) {
  Experiment experiment = resolve_plan(merged_plan(flags), source_of(flags), fresh_seed);
  experiment.command = command_without_seed(flags, experiment.plan);
  if (!flags.quiet) fmt::print(stderr, "{}", experiment.notice);
  return experiment;
}

OutputOptions output_options(const RunFlags& flags) {
  return {flags.program,  flags.runs_folder, flags.quiet, flags.verbose,
          flags.no_color, flags.ladder,      flags.junit, flags.html};
}

}  // namespace faultrig
