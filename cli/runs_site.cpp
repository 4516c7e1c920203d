#include "cli/runs_site.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <optional>
#include <utility>

#include "checkers/history/jsonl.hpp"
#include "cli/newer_run.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/http/message.hpp"
#include "reports/html.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// Files of a run that are shown as they are.
constexpr std::array<std::string_view, 7> shown_files = {
    "story.txt",    "plan.toml",     "run.json",   "verdict.json",
    "faults.jsonl", "history.jsonl", "clients.txt"};

std::string value_of(const live::UrlTarget& target, const std::string& name) {
  const auto found = target.query.find(name);
  return found == target.query.end() ? "" : found->second;
}

live::WebAnswer html(std::string page) {
  live::WebAnswer answer;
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

}  // namespace

live::WebAnswer not_found(const std::string& words) {
  live::WebAnswer answer = html(message_page("Not found", words));
  answer.status = 404;
  return answer;
}

live::WebAnswer RunsSite::answer(const live::UrlTarget& target) {
  if (target.path == "/") return list(target);
  if (target.path == "/compare") return compare(target);
  constexpr std::string_view runs = "/run/";
  if (target.path.starts_with(runs)) return part_of_run(target.path.substr(runs.size()));
  return not_found("There is no page " + target.path);
}

live::WebAnswer RunsSite::list(const live::UrlTarget& target) {
  RunFilter filter{value_of(target, "q"), value_of(target, "state"), value_of(target, "target"), 0};
  const std::string page = value_of(target, "page");
  std::from_chars(page.data(), page.data() + page.size(), filter.page);
  return html(runs_page(summaries_.all(), filter, runs_.string()));
}

live::WebAnswer RunsSite::compare(const live::UrlTarget& target) {
  const fs::path a = summaries_.folder_of(value_of(target, "a"));
  const fs::path b = summaries_.folder_of(value_of(target, "b"));
  if (a.empty() || b.empty()) {
    return html(
        message_page("Select two runs", "Choose a run in each of the two columns, then compare."));
  }
  return html(comparison_page(summaries_.one(a), summaries_.one(b)));
}

live::WebAnswer RunsSite::part_of_run(const std::string& path) {
  const std::size_t slash = path.find('/');
  const fs::path run = summaries_.folder_of(path.substr(0, slash));
  if (run.empty()) return not_found("There is no run " + path.substr(0, slash));
  if (slash == std::string::npos) {
    live::WebAnswer answer;
    answer.status = 303;
    answer.location = "/run/" + live::url_encoded(path) + "/";
    return answer;
  }
  const std::string file = path.substr(slash + 1);
  if (file.empty()) return page_of(run, is_running(run));
  if (file == "payload") return news_of(run, is_running(run));
  const bool is_shown = std::ranges::count(shown_files, file) > 0 &&
                        fs::is_regular_file(fs::symlink_status(run / file));
  if (!is_shown) return not_found("The run has no " + file + " to show.");
  live::WebAnswer answer;
  answer.body = read_file(run / file);
  answer.type = "text/plain; charset=utf-8";
  return answer;
}

live::WebAnswer page_of(const fs::path& run, bool is_running) {
  const bool has_page = fs::is_regular_file(fs::symlink_status(run / "report.html"));
  if (const auto newer = has_page ? std::nullopt : page_of_newer_run(run)) {
    live::WebAnswer answer = html(*newer);
    answer.policy = page_policy(false);
    return answer;
  }
  if (is_running) {
    live::WebAnswer answer = html(html_report(Running(run).report()));
    answer.policy = page_policy(true);
    return answer;
  }
  if (!has_page) {
    return html(
        message_page(run.filename().string(),
                     fmt::format("This run has no report because it was cut short. To check what "
                                 "it recorded, run `faultrig check --html report.html {}`.",
                                 run.string())));
  }
  live::WebAnswer answer = html(read_file(run / "report.html"));
  answer.policy = policy_of(answer.body);
  return answer;
}

live::WebAnswer news_of(const fs::path& run, bool is_running) {
  live::WebAnswer answer;
  if (!is_running) {
    answer.status = 204;
    return answer;
  }
  answer.body = live_payload(Running(run).report());
  answer.type = "text/plain; charset=utf-8";
  return answer;
}

}  // namespace faultrig
