#include "cli/resolve/bug_settings.hpp"

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/spellings.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

std::string value_of(const RunFlags& flags, const std::string& flag) {
  const auto given = flags.fields.find(flag);
  return given == flags.fields.end() ? "" : given->second;
}

// The one bug that flags name, without its node; empty for none and for several.
std::string only_bug(const RunFlags& flags) {
  if (flags.bugs.size() != 1) return "";
  const std::string& bug = flags.bugs.front();
  const std::string name = bug.substr(0, bug.find('@'));
  return is_run_name(name) ? name : "";  // it becomes a part of a path
}

fs::path folder_of(const std::string& target) {
  return names_manifest(target) ? fs::path(target).parent_path() : targets_folder() / target;
}

RunPlan for_live_runs(const RunPlan& known, std::string_view backend) {
  RunPlan plan;
  plan.workload = known.workload;
  plan.workload_options = known.workload_options;
  plan.target_options = known.target_options;
  plan.rules = known.rules;
  for (const char* path : {"run.workload", "check.rules"}) {  // files lie beside the plan
    if (known.places.contains(path)) plan.places[path] = known.places.at(path);
  }
  const bool can_all = std::ranges::all_of(known.faults, [&](const std::string& word) {
    const FaultDescription* fault = find_fault(word);
    return fault != nullptr && obstacle(*fault, std::string(backend)).empty();
  });
  if (!known.faults.empty() && can_all) {
    plan.faults = known.faults;
    plan.has_given_faults = true;
  }
  return plan;
}

// Faults that flags name have times of their own.
void leave_out_faults(RunPlan& plan) {
  plan.faults.clear();
  plan.nemesis_options = {};
  plan.fault_options.clear();
  plan.fault_script.clear();
}

}  // namespace

std::optional<RunPlan> settings_of_bug(const RunFlags& flags) {
  const std::string bug = only_bug(flags);
  if (bug.empty() || !flags.plan.empty()) return std::nullopt;
  const fs::path file = folder_of(flags.target) / "selftest" / (bug + ".toml");
  std::error_code missing;
  if (!fs::exists(file, missing)) return std::nullopt;
  RunPlan plan = read_plan_file(file);
  const std::string workload = value_of(flags, "--workload");
  const bool is_same = workload == plan.workload || workload == fs::path(plan.workload).filename();
  if (!workload.empty() && !is_same) return std::nullopt;
  const std::string backend = stored_backend(value_of(flags, "--backend"));
  if (backend != plan.backend) {
    plan = for_live_runs(plan, backend.empty() ? RunPlan().backend : backend);
  } else {
    plan.has_given_faults = true;
  }
  if (flags.faults) leave_out_faults(plan);
  plan.name.clear();
  plan.label.clear();
  plan.bugs.clear();
  plan.clear_expectation();
  return plan;
}

}  // namespace faultrig
