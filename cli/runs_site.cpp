#include "cli/runs_site.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <chrono>
#include <optional>
#include <utility>

#include "checkers/history/jsonl.hpp"
#include "cli/newer_run.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/store.hpp"
#include "live/http/message.hpp"
#include "reports/html.hpp"
#include "runner/output.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// Files of a run that are shown as they are.
constexpr std::array<std::string_view, 8> shown_files = {
    "story.txt",    "plan.toml",     "run.json",       "verdict.json",
    "faults.jsonl", "history.jsonl", "recovery.jsonl", "clients.txt"};

std::string value_of(const live::UrlTarget& target, const std::string& name) {
  const auto found = target.query.find(name);
  return found == target.query.end() ? "" : found->second;
}

live::WebResponse html(std::string page) {
  live::WebResponse answer;
  answer.body = std::move(page);
  return answer;
}

// A stored page names the one script that may run in it, and gets no more than that.
std::string policy_of(const std::string& page) {
  constexpr std::string_view mark = "script-src 'sha256-";
  const std::string_view top = std::string_view(page).substr(0, 2000);
  const std::size_t at = top.find(mark);
  if (at == std::string_view::npos) return page_policy(false);
  const std::string_view rest = top.substr(at + mark.size());
  const std::string_view digest = rest.substr(0, rest.find('\''));
  const bool is_digest = std::ranges::all_of(digest, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '+' || c == '/' || c == '=';
  });
  if (!is_digest) return page_policy(false);
  return fmt::format(
      "default-src 'none'; script-src 'sha256-{}'; style-src 'unsafe-inline'; img-src data:; "
      "form-action 'none'",
      digest);
}

// A run as far as it has come. What was asked and not answered yet stands as unknown.
struct Running {
  RunRecord record;
  History history;
  NodeLogs logs;

  explicit Running(const fs::path& run) : record(record_of_run(run)), logs(read_node_logs(run)) {
    const fs::path file = run / "history.jsonl";
    if (fs::exists(file)) {
      std::string text = read_file(file);
      text.resize(text.rfind('\n') + 1);  // the line that is being written comes next time
      history = read_history_jsonl(text, file.string()).history;
    }
    std::error_code missing;
    std::vector<std::string> names;
    for (const auto& entry : fs::directory_iterator(run / "nodes", missing)) {
      names.push_back(entry.path().filename().string());
    }
    std::ranges::sort(names);
    record.nodes.clear();
    for (const std::string& name : names) record.nodes.push_back({name, "", "", {}, {}, {}});
  }
  Report report() const {
    Report made{&record, history.operations(), {}, Validity::unknown, 0};
    made.is_running = true;
    made.logs = &logs;
    return made;
  }
};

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

std::vector<fs::path> sorted_subfolders(const fs::path& parent) {
  std::vector<fs::path> folders;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(parent, missing)) {
    if (entry.is_directory(missing) && !entry.is_symlink(missing)) folders.push_back(entry.path());
  }
  std::ranges::sort(folders);
  return folders;
}

fs::file_time_type start_of_run(const fs::path& run) {
  std::error_code missing;
  return fs::last_write_time(run / "plan.toml", missing);
}

}  // namespace

live::WebResponse not_found(const std::string& words) {
  live::WebResponse answer = html(message_page("Not found", words));
  answer.status = 404;
  return answer;
}

live::WebResponse RunsSite::answer(const live::UrlTarget& target) {
  if (target.path == "/") return list(target);
  if (target.path == "/compare") return compare(target);
  constexpr std::string_view runs = "/run/";
  if (target.path.starts_with(runs)) return part_of_run(target.path.substr(runs.size()));
  return not_found("There is no page " + target.path);
}

live::WebResponse RunsSite::list(const live::UrlTarget& target) {
  RunFilter filter{value_of(target, "q"), value_of(target, "state"), value_of(target, "target"), 0};
  const std::string page = value_of(target, "page");
  std::from_chars(page.data(), page.data() + page.size(), filter.page);
  return html(runs_page(summaries_.all(), filter, runs_.string()));
}

live::WebResponse RunsSite::compare(const live::UrlTarget& target) {
  const fs::path a = summaries_.folder_of(value_of(target, "a"));
  const fs::path b = summaries_.folder_of(value_of(target, "b"));
  if (a.empty() || b.empty()) {
    return html(
        message_page("Select two runs", "Choose a run in each of the two columns, then compare."));
  }
  return html(comparison_page(summaries_.one(a), summaries_.one(b)));
}

live::WebResponse RunsSite::part_of_run(const std::string& path) {
  const std::size_t slash = path.find('/');
  const fs::path run = summaries_.folder_of(path.substr(0, slash));
  if (run.empty()) return not_found("There is no run " + path.substr(0, slash));
  if (slash == std::string::npos) {
    live::WebResponse answer;
    answer.status = 303;
    answer.location = "/run/" + live::url_encoded(path) + "/";
    return answer;
  }
  const std::string file = path.substr(slash + 1);
  if (file.empty()) return page_of(run, is_running(run));
  if (file == "payload") return live_update_of(run, is_running(run));
  const bool is_shown = std::ranges::count(shown_files, file) > 0 &&
                        fs::is_regular_file(fs::symlink_status(run / file));
  if (!is_shown) return not_found("The run has no " + file + " to show.");
  live::WebResponse answer;
  answer.body = read_file(run / file);
  answer.type = "text/plain; charset=utf-8";
  return answer;
}

live::WebResponse page_of(const fs::path& run, bool is_running) {
  const bool has_page = fs::is_regular_file(fs::symlink_status(run / "report.html"));
  if (const auto newer = has_page ? std::nullopt : page_of_newer_run(run)) {
    live::WebResponse answer = html(*newer);
    answer.policy = page_policy(false);
    return answer;
  }
  if (is_running) {
    live::WebResponse answer = html(html_report(Running(run).report()));
    answer.policy = page_policy(true);
    return answer;
  }
  if (!has_page) {
    return html(
        message_page(run.filename().string(),
                     fmt::format("This run has no report because it was cut short. To check what "
                                 "it recorded, run `faultrig check --html report.html {}`.",
                                 shell_word(run.string()))));
  }
  live::WebResponse answer = html(read_file(run / "report.html"));
  answer.policy = policy_of(answer.body);
  return answer;
}

live::WebResponse live_update_of(const fs::path& run, bool is_running) {
  live::WebResponse answer;
  if (!is_running) {
    answer.status = 204;
    return answer;
  }
  answer.body = live_payload(Running(run).report());
  answer.type = "text/plain; charset=utf-8";
  return answer;
}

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

std::vector<fs::path> listed_runs(const fs::path& runs) {
  std::vector<fs::path> folders = sorted_subfolders(runs);
  std::erase_if(folders, [](const fs::path& folder) {
    const std::string name = folder.filename();
    const bool is_try = name.substr(name.find('-') + 1) == "try";
    return name == "searches" || (is_try && !fs::exists(folder / "verdict.json"));
  });
  for (const fs::path& search : sorted_subfolders(runs / "searches")) {
    for (const fs::path& number : sorted_subfolders(search)) {
      for (const fs::path& run : sorted_subfolders(number)) {
        const auto later =
            std::ranges::find_if(folders, [start = start_of_run(run)](const fs::path& other) {
              return start_of_run(other) > start;
            });
        folders.insert(later, run);
      }
    }
  }
  return folders;
}

}  // namespace faultrig
