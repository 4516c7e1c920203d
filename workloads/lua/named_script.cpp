#include "workloads/lua/named_script.hpp"

#include <algorithm>
#include <filesystem>

#include "checkers/models/catalog.hpp"
#include "checkers/rules/rule.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// The name under which the folder keeps it.
std::string keep_script(const std::string& name, const SourcePlace& place, const fs::path& folder) {
  std::string kept = fs::path(name).filename();
  const std::string text = read_named_script(name, place).text;
  // Another one of the same name, from another folder.
  while (fs::exists(folder / kept) && read_file(folder / kept) != text) kept.insert(0, "_");
  write_file(folder / kept, text);
  return kept;
}

}  // namespace

ScriptFile read_named_script(const std::string& name, const SourcePlace& place) {
  const fs::path path = fs::path(place.file).parent_path() / name;
  try {
    if (fs::is_directory(path)) throw place.error("`" + name + "` is a folder");
    std::string text = read_file(path);
    if (text.empty()) throw UsageError("it is empty", "", name, 1);
    return {name, std::move(text)};
  } catch (const EnvironmentError& error) {
    throw place.error(error.what(), "the path is relative to the file that names it");
  }
}

RunPlan keep_scripts(const RunPlan& plan, const fs::path& folder) {
  RunPlan kept = plan;
  const SourcePlace in_folder{folder / "plan.toml"};
  if (is_script_name(plan.workload)) {
    kept.workload = keep_script(plan.workload, place_of(plan, "run.workload"), folder);
    kept.places["run.workload"] = in_folder;
  }
  std::vector<std::string> rules = split_rules(plan.rules);
  if (std::ranges::none_of(rules, is_script_name)) return kept;
  kept.rules.clear();
  kept.places["check.rules"] = in_folder;
  for (std::string& rule : rules) {
    if (is_script_name(rule)) rule = keep_script(rule, place_of(plan, "check.rules"), folder);
    kept.rules += (kept.rules.empty() ? "" : "; ") + rule;
  }
  return kept;
}

}  // namespace faultrig
