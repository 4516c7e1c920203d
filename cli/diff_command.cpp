// `faultrig diff A B`: what changed from one suite to another, or from one run to another.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <map>
#include <set>

#include "checkers/history/shown_text.hpp"
#include "cli/suite_command.hpp"
#include "cli/suite_reports.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "reports/suite/changes.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

using Facts = std::map<std::string, std::string>;

// "[nemesis.partition] duration_ms" -> "5000", for every value of a stored plan.
Facts facts_of_plan(const fs::path& folder) {
  Facts facts;
  for (const PlanTable& table : tables_of(read_plan_file((folder / "plan.toml").string()))) {
    for (const auto& [key, value] : table.values) {
      std::string& said = facts[table.header() + " " + toml_key(key)];
      said += (said.empty() ? "" : ", ") + toml_value(value);
    }
  }
  return facts;
}

Facts facts_of_verdict(const fs::path& folder) {
  const StoredResult stored = read_run_result(folder);
  if (stored.state == StoredResult::State::no_verdict) {
    return {{"verdict", "none: the run ended before it was checked"}};
  }
  Facts facts = {{"verdict", std::string(stored.label())}};
  if (stored.state != StoredResult::State::judged) return facts;
  const RunResult& result = stored.result;
  for (const Verdict& verdict : result.verdicts) {
    facts["checker " + verdict.checker] = to_string(verdict.validity);
  }
  for (const auto& [kind, counts] : result.operations) {
    facts["operations " + kind] =
        fmt::format("{} ok, {} failed, {} unknown", counts.ok, counts.fail, counts.info);
  }
  facts["faults"] =
      fmt::format("{} injected, {} took effect", result.faults, result.effective_faults);
  return facts;
}

std::size_t print_differences(const char* title, const Facts& before, const Facts& after) {
  std::set<std::string> names;
  for (const auto& [name, value] : before) names.insert(name);
  for (const auto& [name, value] : after) names.insert(name);
  const auto value_in = [](const Facts& facts, const std::string& name) {
    const auto found = facts.find(name);
    return found == facts.end() ? std::string("-") : visible(found->second);
  };
  std::size_t told = 0;
  for (const std::string& name : names) {
    const std::string left = value_in(before, name), right = value_in(after, name);
    if (left == right) continue;
    if (told++ == 0) fmt::print("{}\n", title);
    fmt::print("  {:<32} {} -> {}\n", visible(name), left, right);
  }
  return told;
}

ExitCode diff_runs(const fs::path& before, const fs::path& after) {
  const Facts old_verdict = facts_of_verdict(before), new_verdict = facts_of_verdict(after);
  const std::size_t told = print_differences("Plan", facts_of_plan(before), facts_of_plan(after)) +
                           print_differences("Outcome", old_verdict, new_verdict);
  if (told == 0) fmt::print("no difference in plan, verdict or counts\n");
  const bool is_worse =
      new_verdict.at("verdict") == "invalid" && old_verdict.at("verdict") != "invalid";
  return is_worse ? ExitCode::anomaly : ExitCode::valid;
}

}  // namespace

ExitCode diff_command(const DiffFlags& flags) {
  const bool are_runs = is_run_folder(flags.before) && is_run_folder(flags.after);
  if (are_runs) return diff_runs(flags.before, flags.after);
  const auto results = [](const fs::path& path) {
    if (is_run_folder(path)) {
      throw UsageError(fmt::format("{} is a run, but the other argument is not", path.string()),
                       "compare two run folders, or two suites");
    }
    return results_in_file(path);
  };
  const SuiteResults before = results(flags.before), after = results(flags.after);
  const SuiteChanges changes = changes_between(before, after);
  fmt::print("{}", describe_suite_changes(changes));
  return has_new_anomaly(changes) ? ExitCode::anomaly : ExitCode::valid;
}

}  // namespace faultrig
