#include "reports/suite/ci_formats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_body_size = 64'000;

enum class CaseResult { passed, skipped, failure, error };

CaseResult case_result(const CellResult& cell, const Gate& gate) {
  const auto unless = [](bool passes) { return passes ? CaseResult::skipped : CaseResult::error; };
  switch (cell.status) {
    case CellStatus::passed:
    case CellStatus::expected:
      return CaseResult::passed;
    case CellStatus::quarantined:
      return CaseResult::skipped;
    case CellStatus::not_run:
      return unless(gate.not_run_passes);
    case CellStatus::unknown:
      return unless(gate.unknown_passes);
    case CellStatus::environment:
      return unless(gate.environment_passes);
    case CellStatus::missing_anomaly:
      return gate.missing_anomaly_passes ? CaseResult::skipped : CaseResult::failure;
    case CellStatus::insufficient_activity:
    case CellStatus::crashed:
      return CaseResult::error;
    case CellStatus::anomaly:
      return CaseResult::failure;
  }
  return CaseResult::error;
}

std::string case_body(const CellResult& cell) {
  std::string text = cell.reason + "\n\n" + cell.story;
  if (!cell.repeat_with.empty() && cell.story.find(cell.repeat_with) == std::string::npos) {
    text += "\nReproduce with: " + cell.repeat_with + "\n";
  }
  if (text.size() <= max_body_size) return text;
  return text.substr(0, max_body_size) + "\n... truncated; the full text is in the run's folder\n";
}

// "[[ATTACHMENT|path]]" is how Jenkins and GitLab find a file that belongs to a case.
std::string attachment(const CellResult& cell, const std::string& folder) {
  if (cell.page.empty()) return "";
  return fmt::format("      <system-out>[[ATTACHMENT|{}]]</system-out>\n",
                     escape_markup(folder + "/" + cell.page));
}

std::string case_of(const CellResult& cell, CaseResult result, const std::string& folder) {
  std::string text = fmt::format("    <testcase classname=\"{}.{}\" name=\"{}\" time=\"{:.3f}\">\n",
                                 escape_markup(cell.target), escape_markup(cell.workload),
                                 escape_markup(cell.id), cell.seconds);
  const std::string reason = escape_markup(cell.reason);
  if (result == CaseResult::skipped)
    text += fmt::format("      <skipped message=\"{}\"/>\n", reason);
  if (result == CaseResult::failure || result == CaseResult::error) {
    const char* tag = result == CaseResult::failure ? "failure" : "error";
    text += fmt::format("      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n{4}", tag,
                        to_string(cell.status), reason, escape_markup(case_body(cell)),
                        attachment(cell, folder));
  }
  // An anomaly that was expected looks like a plain pass otherwise.
  if (result == CaseResult::passed && !reason.empty()) {
    text += fmt::format("      <system-out>{}</system-out>\n", reason);
  }
  return text + "    </testcase>\n";
}

struct JunitSuite {
  std::string cases;
  std::map<CaseResult, int> counts;
  int tests = 0;
  double seconds = 0;
};

// In descriptions # begins a directive, and \ escapes it.
std::string tap_text(std::string_view text) {
  std::string out;
  for (const char c : visible(text)) {
    if (c == '#' || c == '\\') out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

bool is_skipped(const CellResult& cell, const Gate& gate) {
  return cell.status == CellStatus::not_run && gate.not_run_passes;
}

// SKIP: was not run. TODO: is known to fail, and does not count.
std::string tap_directive(const CellResult& cell, const Gate& gate) {
  if (is_skipped(cell, gate)) return " # SKIP " + tap_text(cell.reason);
  return is_tolerated_status(cell.status, gate) ? " # TODO " + tap_text(cell.reason) : "";
}

std::string metric_label(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

constexpr std::size_t max_annotations = 5;
constexpr std::size_t named_cells = 10;

// Text in a table or a sentence: nothing in it is markup.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : visible(text)) {
    if (std::string_view("\\`*_[]<>|#&~").find(c) != std::string_view::npos) out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

// A fence that is longer than any in the text.
std::string fenced(const std::string& text) {
  std::size_t longest = 0, run = 0;
  for (const char c : text) {
    run = c == '`' ? run + 1 : 0;
    longest = std::max(longest, run);
  }
  const std::string fence(std::max<std::size_t>(3, longest + 1), '`');
  return fence + "\n" + visible(text) + (text.ends_with('\n') ? "" : "\n") + fence + "\n";
}

std::string problem_head(const SuiteProblem& problem, const SuiteChanges* changes) {
  const bool is_new =
      changes != nullptr &&
      std::count(changes->new_problems.begin(), changes->new_problems.end(), problem.name) > 0;
  std::string text =
      fmt::format("\n**{}**{}: {}, in {} cell{}\n\n", plain(outcome_name(problem.status)),
                  is_new ? " (new)" : "", plain(problem.name), problem.cells.size(),
                  problem.cells.size() == 1 ? "" : "s");
  for (std::size_t i = 0; i < std::min(named_cells, problem.cells.size()); ++i) {
    text += fmt::format("- {}\n", plain(problem.cells[i]->id));
  }
  if (problem.cells.size() > named_cells) {
    text += fmt::format("- and {} more\n", problem.cells.size() - named_cells);
  }
  return text;
}

std::string problem_story(const SuiteProblem& problem) {
  const CellResult& cell = *problem.cells.front();
  if (cell.story.empty()) return "";
  return fmt::format("\n<details><summary>{}</summary>\n\n{}\n</details>\n",
                     plain(cell.headline.empty() ? cell.reason : cell.headline),
                     fenced(cell.story));
}

std::string escaped(std::string_view text, std::string_view also) {
  std::string out;
  for (const char c : text) {
    const bool is_special = c == '%' || c == '\r' || c == '\n' || also.find(c) != also.npos;
    out += is_special ? fmt::format("%{:02X}", static_cast<unsigned char>(c)) : std::string(1, c);
  }
  return out;
}

}  // namespace

std::string suite_junit(const SuiteResults& results, const std::string& folder) {
  std::map<std::string, JunitSuite> suites;
  const auto add = [&](const CellResult& cell) {
    const CaseResult result = case_result(cell, results.gate);
    JunitSuite& suite = suites[cell.target + " " + cell.workload];
    suite.cases += case_of(cell, result, folder);
    ++suite.counts[result];
    ++suite.tests;
    suite.seconds += cell.seconds;
  };
  std::ranges::for_each(results.cells, add);
  if (verdict_of(results) == "incomplete") {
    CellResult missing;
    missing.id = missing.workload = "merge";
    missing.target = results.suite;
    missing.status = CellStatus::insufficient_activity;
    missing.reason = "the results of some cells are missing";
    add(missing);
  }
  std::string text =
      fmt::format("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"{}\">\n",
                  escape_markup(results.suite));
  for (auto& [name, suite] : suites) {
    text += fmt::format(
        "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\" "
        "time=\"{:.3f}\" timestamp=\"{}\">\n{}  </testsuite>\n",
        escape_markup(name), suite.tests, suite.counts[CaseResult::failure],
        suite.counts[CaseResult::error], suite.counts[CaseResult::skipped], suite.seconds,
        escape_markup(results.started_at), suite.cases);
  }
  return text + "</testsuites>\n";
}

std::string suite_tap(const SuiteResults& results) {
  std::string text = fmt::format("TAP version 14\n1..{}\n", results.cells.size());
  std::size_t number = 0;
  for (const CellResult& cell : results.cells) {
    const bool is_ok = is_passing_status(cell.status) || is_skipped(cell, results.gate);
    text += fmt::format("{} {} - {}{}\n", is_ok ? "ok" : "not ok", ++number, tap_text(cell.id),
                        tap_directive(cell, results.gate));
    if (is_ok) continue;
    text += fmt::format("  ---\n  result: {}\n  message: {}\n  repeat_with: {}\n  ...\n",
                        to_string(cell.status), to_json(Value(cell.reason)),
                        to_json(Value(cell.repeat_with)));
  }
  return text;
}

std::string suite_badge(const SuiteResults& results) {
  const char* color = results.exit_code == 0   ? "brightgreen"
                      : results.exit_code == 1 ? "red"
                                               : "yellow";
  return to_json(Value::map({{"schemaVersion", 1},
                             {"label", "faultrig " + results.suite},
                             {"message", describe_cell_counts(results)},
                             {"color", color}})) +
         "\n";
}

std::string suite_metrics(const SuiteResults& results) {
  const std::string suite = metric_label(results.suite);
  std::string text =
      "# TYPE faultrig_cells gauge\n# HELP faultrig_cells Cells of the suite by result.\n";
  for (int i = 0; i < cell_status_count; ++i) {
    const auto standing = static_cast<CellStatus>(i);
    text += fmt::format("faultrig_cells{{suite=\"{}\",result=\"{}\"}} {}\n", suite,
                        to_string(standing), count_of(results, standing));
  }
  std::uint64_t operations = 0;
  for (const CellResult& cell : results.cells) operations += cell.operations;
  text += fmt::format(
      "# TYPE faultrig_operations gauge\n# HELP faultrig_operations Operations that succeeded.\n"
      "faultrig_operations{{suite=\"{0}\"}} {1}\n"
      "# TYPE faultrig_suite_seconds gauge\n# UNIT faultrig_suite_seconds seconds\n"
      "faultrig_suite_seconds{{suite=\"{0}\"}} {2:.3f}\n# EOF\n",
      suite, operations, results.seconds);
  return text;
}

std::string suite_markdown(const SuiteResults& results, const SuiteChanges* changes,
                           std::size_t longest) {
  constexpr std::string_view end = "\nSee suite.json for the rest.\n";
  std::string text =
      fmt::format("### faultrig {}{}: {}\n\n{} of {} cells, {:.0f} s, faultrig {}\n",
                  plain(results.suite), results.profile.empty() ? "" : " " + plain(results.profile),
                  outcome_name(results), describe_cell_counts(results), results.cells_in_suite,
                  results.seconds, plain(results.version));
  const auto add = [&](const std::string& part) {
    const bool fits = text.size() + part.size() + end.size() <= longest;
    if (fits) text += part;
    return fits;
  };
  bool is_whole = true;
  if (changes != nullptr) {
    is_whole = add(
        fmt::format("\nSince the baseline: cells worse: {}, better: {}; new problems: {}\n",
                    changes->worse.size(), changes->better.size(), changes->new_problems.size()));
  }
  for (const SuiteProblem& problem : problems_of(results)) {
    if (!add(problem_head(problem, changes))) {
      is_whole = false;
      break;
    }
    is_whole = add(problem_story(problem)) && is_whole;
  }
  return is_whole ? text : text + std::string(end);
}

std::string github_annotations(const SuiteResults& results) {
  std::string text;
  std::size_t told = 0;
  for (const SuiteProblem& problem : problems_of(results)) {
    if (told++ == max_annotations) break;
    const CellResult& cell = *problem.cells.front();
    const char* kind = is_tolerated_status(problem.status, results.gate) ? "notice" : "error";
    text += fmt::format("::{} title={}::{} ({})\n", kind, escaped(visible(problem.name), ":,"),
                        escaped(visible(cell.reason), ""), escaped(visible(cell.id), ""));
  }
  return text;
}

}  // namespace faultrig
