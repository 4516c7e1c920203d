#include "cli/suite_reports.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <optional>

#include "campaign/suite/folder.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "reports/suite/changes.hpp"
#include "reports/suite/ci_formats.hpp"
#include "reports/suite/html.hpp"
#include "reports/suite/json.hpp"
#include "runner/output.hpp"
#include "runner/progress.hpp"

namespace faultrig {
namespace {

constexpr std::size_t told_problems = 20;
constexpr std::size_t named_cells = 3;  // of each

// What GitHub Actions reads: the summary of the step, and annotations among the output.
void report_to_github(const SuiteResults& results, const SuiteChanges* changes) {
  const char* summary = std::getenv("GITHUB_STEP_SUMMARY");
  if (std::getenv("GITHUB_ACTIONS") == nullptr || summary == nullptr) return;
  LineFile(summary).append(suite_markdown(results, changes, max_step_summary_size));
  fmt::print("{}", github_annotations(results));
}

// For a page that stands elsewhere: its links lead to the runs from there.
SuiteResults seen_from(const std::filesystem::path& file, const std::filesystem::path& folder,
                       SuiteResults results) {
  const auto there = std::filesystem::proximate(std::filesystem::absolute(folder),
                                                std::filesystem::absolute(file).parent_path());
  for (CellResult& cell : results.cells) {
    if (!cell.page.empty()) cell.page = (there / cell.page).generic_string();
  }
  return results;
}

void write_files(const SuiteResults& results, const std::filesystem::path& folder,
                 const SuiteOutputs& outputs, const std::optional<SuiteResults>& baseline) {
  std::optional<SuiteChanges> since;
  if (baseline) since = changes_between(*baseline, results);
  const SuiteChanges* changes = since ? &*since : nullptr;
  const auto write = [&](const char* name, const std::string& also, const std::string& text) {
    write_file(folder / name, text);
    if (!also.empty()) write_file(also, text);
  };
  write("index.html", "", suite_html(results, changes));
  if (!outputs.html.empty()) {
    write_file(outputs.html, suite_html(seen_from(outputs.html, folder, results), changes));
  }
  write("junit.xml", outputs.junit, suite_junit(results, folder.string()));
  write("summary.md", outputs.markdown, suite_markdown(results, changes, max_comment_size));
  write("metrics.txt", outputs.metrics, suite_metrics(results));
  write("suite.tap", "", suite_tap(results));
  write("badge.json", "", suite_badge(results));
  write("suite.json", outputs.json, suite_json(results));  // last: it says that all are there
  report_to_github(results, changes);
}

// What did not pass, and last what was not run.
std::vector<SuiteProblem> all_to_tell(const SuiteResults& results) {
  std::vector<SuiteProblem> problems = problems_of(results);
  SuiteProblem not_run{"", CellStatus::not_run, {}};
  for (const CellResult& cell : results.cells) {
    if (cell.status == CellStatus::not_run) not_run.cells.push_back(&cell);
  }
  if (!not_run.cells.empty()) problems.push_back(std::move(not_run));
  return problems;
}

void print_problem(const SuiteProblem& problem) {
  std::string_view title = outcome_name(problem.status);
  const auto print_line = [&](const std::string& text) {
    fmt::print("  {:<15} {}\n", title, text);
    title = "";
  };
  const std::size_t count = problem.cells.size();
  for (std::size_t i = 0; i < std::min(count, named_cells); ++i) {
    print_line(visible(problem.cells[i]->id));
  }
  if (count > named_cells) print_line(fmt::format("and {} more", count - named_cells));
  print_line(visible(problem.cells.front()->reason));
}

constexpr std::size_t max_reported_passes =
    500;  // of a suite with more cells, passes are only counted

std::string word_of(const CellResult& result) {
  if (result.status == CellStatus::anomaly) return "INVALID";
  return std::string(outcome_name(result.status));
}

std::string figures(const CellResult& result) {
  if (!result.reason.empty()) return visible(result.reason);
  if (result.faults_injected == 0)
    return fmt::format("{} operations, no faults", result.operations);
  return fmt::format("{} operations, {} of {} faults took effect", result.operations,
                     result.faults_effective, result.faults_injected);
}

}  // namespace

std::filesystem::path results_file(const std::filesystem::path& path) {
  std::error_code none;
  if (!std::filesystem::is_directory(path, none)) return path;
  const auto own = path / "suite.json", last = path / "latest" / "suite.json";
  const bool is_folder_of_suites =
      !std::filesystem::exists(own, none) && std::filesystem::is_directory(path / "latest", none);
  return is_folder_of_suites ? last : own;
}

SuiteResults results_in_file(const std::filesystem::path& path) {
  const std::filesystem::path file = results_file(path);
  if (file.filename() == "suite.json" && is_unfinished(file.parent_path())) {
    throw UsageError(
        fmt::format("the suite in {} was killed before it finished", file.parent_path().string()),
        "to continue it, run the same command with --resume");
  }
  try {
    return read_suite_json(read_file(file), file.string());
  } catch (const EnvironmentError& error) {
    throw UsageError(error.what(), "give a suite.json, or the folder that contains it");
  }
}

std::optional<SuiteResults> read_baseline(const SuiteOutputs& outputs) {
  if (outputs.baseline.empty()) return std::nullopt;
  return results_in_file(outputs.baseline);
}

ExitCode write_suite_reports(const SuiteResults& results, const std::filesystem::path& folder,
                             const SuiteOutputs& outputs,
                             const std::optional<SuiteResults>& baseline) {
  return report_errors([&] { write_files(results, folder, outputs, baseline); });
}

void print_suite(const SuiteResults& results, const std::filesystem::path& folder, bool is_quiet) {
  const auto bad = failing_cells(results);
  // First what is long: a log is read from its end.
  const auto first = std::find_if(bad.begin(), bad.end(), [](const CellResult* cell) {
    return cell->status >= CellStatus::environment && !cell->story.empty();
  });
  if (first != bad.end() && !is_quiet) {
    // The story may be long, and ends with the command.
    fmt::print("\n{}\n{}\n{}\n", visible((*first)->id), visible((*first)->repeat_with),
               (*first)->story);
  }
  // Scripts read the word of --quiet, so it keeps its old names.
  std::string verdict(is_quiet ? verdict_of(results) : outcome_name(results));
  std::transform(verdict.begin(), verdict.end(), verdict.begin(),
                 [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  fmt::print("{}: {} in {}  ({})\n", verdict, describe_cell_counts(results),
             format_elapsed_seconds(results.seconds), folder.string());
  if (is_quiet) return;
  const std::vector<SuiteProblem> problems = all_to_tell(results);
  for (std::size_t i = 0; i < std::min(problems.size(), told_problems); ++i) {
    print_problem(problems[i]);
  }
  if (problems.size() > told_problems) {
    fmt::print("  ... and {} other problems\n", problems.size() - told_problems);
  }
  if (!bad.empty()) fmt::print("\nFull report: {}\n", (folder / "index.html").string());
  std::fflush(stdout);
}

std::string format_elapsed_seconds(double seconds) {
  if (seconds < 60) return fmt::format("{:.1f} s", seconds);
  const long whole = std::lround(seconds);
  if (whole < 3600) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} h {} min", whole / 3600, whole / 60 % 60);
}

SuiteDisplay::SuiteDisplay(std::size_t cells, bool is_quiet)
    : cells_(cells), is_quiet_(is_quiet), is_live_(on_terminal(stderr)) {}

void SuiteDisplay::ended(const CellResult& result) {
  ++done_;
  last_end_ = std::chrono::steady_clock::now();
  const bool is_good = is_passing_status(result.status);
  if (!is_good) ++bad_;
  if (is_quiet_ || (is_good && (is_live_ || cells_ > max_reported_passes))) return;
  fmt::print(stderr, "{}{:<9} {}  {}  {}\n", is_live_ ? "\r\033[K" : "", word_of(result), result.id,
             format_elapsed_seconds(result.seconds), figures(result));
}

std::string SuiteDisplay::counts(std::size_t running) const {
  using Seconds = std::chrono::duration<double>;
  std::string text = fmt::format("{} of {} cells", done_, cells_);
  if (bad_ > 0) text += fmt::format("  {} did not pass", bad_);
  text += fmt::format("  {} running", running);
  if (done_ >= 3) {
    // All will have taken as much as those that have ended; counts down while one runs.
    const double all = Seconds(last_end_ - start_).count() / static_cast<double>(done_) *
                       static_cast<double>(cells_);
    const double left = all - Seconds(std::chrono::steady_clock::now() - start_).count();
    if (left >= 60) text += fmt::format("  about {} left", format_elapsed_seconds(left));
    if (left >= 1 && left < 60) text += fmt::format("  about {:.0f} s left", left);
  }
  return text;
}

void SuiteDisplay::tick(std::size_t running, const std::string& longest) {
  const auto now = std::chrono::steady_clock::now();
  if (is_quiet_ || now < next_) return;
  const bool is_first = next_ == start_;
  next_ = now + (is_live_ ? std::chrono::milliseconds(250) : std::chrono::seconds(30));
  if (is_live_) {
    const std::string line = counts(running) + (longest.empty() ? "" : "  " + longest);
    fmt::print(stderr, "\r\033[K{:.{}}", line, progress_columns() - 1);
    std::fflush(stderr);
  } else if (!is_first) {
    fmt::print(stderr, "{}\n", counts(running));
  }
}

void SuiteDisplay::finish() const {
  if (is_live_ && !is_quiet_) fmt::print(stderr, "\r\033[K");
}

}  // namespace faultrig
