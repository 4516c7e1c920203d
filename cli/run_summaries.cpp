#include "cli/run_summaries.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "cli/listed_runs.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/run/message_log.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr auto silent_after = std::chrono::seconds(10);

// "run.clients" and "10"; what steps of a script say of one thing stands together. Nothing of a
// plan that this release cannot read.
std::vector<std::pair<std::string, std::string>> plan_values(const fs::path& file) {
  if (!fs::exists(file)) return {};
  std::map<std::string, std::string> values;
  try {
    for (const PlanTable& table : tables_of(read_plan_file(file))) {
      for (const auto& [key, value] : table.values) {
        std::string& said = values[fmt::format("{}.{}", table.name, key)];
        said += (said.empty() ? "" : ", ") + toml_value(value);
      }
    }
  } catch (const UsageError&) {
    return {};
  }
  return {values.begin(), values.end()};
}

void take_verdict(const RunResult& result, RunSummary& summary) {
  // Runs of earlier releases have no headline.
  summary.headline = result.headline.empty() ? result.reason() : result.headline;
  for (const Verdict& verdict : result.verdicts) {
    summary.checks[verdict.checker] = to_string(verdict.validity);
  }
  for (const auto& [kind, counts] : result.operations) {
    summary.operations[kind] =
        fmt::format("{} ok, {} failed, {} unknown", counts.ok, counts.fail, counts.info);
  }
  summary.bugs = result.bugs;
}

void take_record(const Value& value, RunSummary& summary) {
  const RunRecord record = run_record_from(value);
  summary.target = value.string_or("target", "");
  summary.workload = value.string_or("workload", "");
  summary.backend = value.string_or("backend", "");
  const Value* seed = value.find("seed");
  if (seed != nullptr && !seed->is_nil()) summary.seed = seed->to_string();
  summary.started_at = record.started_at;
  summary.version = record.version;
  summary.repeat_with = record.repeat_with;
  if (record.ended) summary.seconds = std::chrono::duration<double>(*record.ended).count();
  const Value* faults = value.find("faults");
  if (faults == nullptr || !faults->is_list()) return;
  for (const Value& fault : faults->as_list()) {
    const Value* took_effect = fault.find("bit");
    if (took_effect != nullptr && *took_effect == Value(true))
      ++summary.faults[fault.string_or("kind", "")];
  }
}

fs::file_time_type written(const fs::path& file) {
  std::error_code missing;
  const fs::file_time_type time = fs::last_write_time(file, missing);
  return missing ? fs::file_time_type::min() : time;
}

}  // namespace

bool is_running(const fs::path& run) {
  if (fs::exists(run / "report.html")) return false;
  const auto last = std::max({written(run / "history.jsonl"), written(run / "plan.toml"),
                              written(run / log_times_file), written(run / "verdict.json")});
  return last != fs::file_time_type::min() &&
         fs::file_time_type::clock::now() - last < silent_after;
}

// A name is one part of a URL, so a run of a search is called "searches:0001-kv:7".
std::string RunSummaries::name_of(const fs::path& folder) const {
  const fs::path number = folder.parent_path(), search = number.parent_path();
  if (search.parent_path() != runs_ / "searches") return folder.filename();
  return fmt::format("searches:{}:{}", search.filename().string(), number.filename().string());
}

fs::path RunSummaries::folder_of(const std::string& name) const {
  const bool is_one_name =
      !name.empty() && name.find('/') == std::string::npos && !name.starts_with(".");
  if (!is_one_name || name.find('\0') != std::string::npos) return {};
  if (name.starts_with("searches:")) {
    const std::vector<fs::path> folders = listed_runs(runs_);
    const auto found =
        std::ranges::find_if(folders, [&](const fs::path& one) { return name_of(one) == name; });
    return found == folders.end() ? fs::path() : *found;
  }
  std::error_code missing;
  const fs::file_status status = fs::symlink_status(runs_ / name, missing);
  return fs::is_directory(status) ? runs_ / name : fs::path();
}

RunSummary RunSummaries::one(const fs::path& folder) {
  const fs::file_time_type last =
      std::max(written(folder / "verdict.json"), written(folder / "run.json"));
  const std::string name = name_of(folder);
  const auto known = known_.find(name);
  if (known != known_.end() && known->second.written == last &&
      known->second.summary.state != "running") {
    return known->second.summary;
  }
  RunSummary summary;
  summary.folder = name;
  try {
    summary.plan = plan_values(folder / "plan.toml");
    using State = StoredResult::State;
    const StoredResult stored = read_run_result(folder);
    summary.state = stored.label();
    if (stored.state == State::judged) take_verdict(stored.result, summary);
    if (stored.record.is_map()) take_record(stored.record, summary);
    if (stored.state == State::no_verdict && is_running(folder)) summary.state = "running";
    if (stored.error && stored.state != State::newer_format) summary.state = "unreadable";
  } catch (const EnvironmentError&) {
    summary.state = "unreadable";
  }
  known_[name] = {last, summary};
  return summary;
}

std::vector<RunSummary> RunSummaries::all() {
  std::vector<fs::path> folders = listed_runs(runs_);
  std::ranges::reverse(folders);
  std::vector<RunSummary> summaries;
  for (const fs::path& folder : folders) summaries.push_back(one(folder));
  return summaries;
}

}  // namespace faultrig
