#include "runner/run_reports.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstdio>

#include "checkers/history/http_headers.hpp"
#include "checkers/history/shown_text.hpp"
#include "experiment/run_folder.hpp"
#include "live/machine/machine_backend.hpp"
#include "reports/first_screen.hpp"
#include "reports/html.hpp"
#include "reports/json.hpp"
#include "reports/junit.hpp"
#include "reports/ladder.hpp"
#include "reports/story/advice.hpp"
#include "reports/story/story.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/text.hpp"
#include "reports/words.hpp"
#include "runner/bundled.hpp"
#include "runner/output.hpp"
#include "runner/run_messages.hpp"
#include "runner/transcript_writer.hpp"
#include "runner/version.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

std::string junit_of(const Report& report) {
  RunRecord named = *report.record;
  named.plan.target = portable_target_name(named.plan);
  Report by_name = report;
  by_name.record = &named;
  return junit_xml(by_name);
}

// What a node wrote last is shown once and as it is, not within the sentences of a report.
std::string last_lines_of(const RunRecord& record) {
  const std::optional<RunError>& error = record.environment_error;
  if (!error || !error->last_lines || record.simulation) return "";
  std::string text = fmt::format("\nThe last lines of {}:\n", error->last_lines->file);
  for (const std::string& line : error->last_lines->lines) text += "  " + visible_line(line) + "\n";
  return text;
}

void write_reports(Report report, JudgedRun& run, const RunFolder& folder,
                   const OutputOptions& options) {
  const auto start = std::chrono::steady_clock::now();
  const PageExtras extras(report, folder.path());
  extras.lend_to(report);
  write_file(folder.file("verdict.json"), verdict_json(report));
  write_file(folder.file("story.txt"), story(report) + last_lines_of(run.record));
  write_file(folder.file("report.html"), html_report(report));
  run.record.costs->reporting = std::chrono::steady_clock::now() - start;
  for (const FaultRecord& fault : run.corrected_faults) {
    LineFile(folder.file("faults.jsonl")).append(to_stored_line(fault));
  }
  Value::Map stored = stored_form_of(run).as_map();
  stored.emplace_back("build", build_id());
  write_file(folder.file("run.json"), Value(std::move(stored)).to_string() + "\n");
  // Last: its place is the user's choice, and may be a wrong one.
  write_named_files(report, options);
}

bool has_sql_anomaly(const Report& report) {
  const bool has_anomaly = std::ranges::any_of(report.verdicts, [](const Verdict& verdict) {
    return std::holds_alternative<NotIsolated>(verdict.evidence);
  });
  return has_anomaly && has_sql_transcript(report.record->folder);
}

std::vector<NextStep> next_steps(const Report& report, const std::string& program) {
  const RunRecord& record = *report.record;
  std::vector<NextStep> steps;
  steps.push_back(
      {"report", fmt::format("{} show {}", shell_word(program), shell_word(record.folder))});
  const WayOn again = way_to_repeat(report);
  if (report.validity == Validity::invalid && (again.is_exact || has_sql_anomaly(report))) {
    steps.push_back(
        {"minimize", fmt::format("{} shrink {}", shell_word(program), shell_word(record.folder))});
  }
  if (record.repeat_with.empty()) return steps;
  if (live::repeated_from_outside()) {
    // A seed gives another run once the VM image changes, and replay keeps to the stored image.
    steps.push_back(
        {"reproduce", fmt::format("{} replay {}", shell_word(program), shell_word(record.folder))});
  } else {
    steps.push_back({again.is_exact ? "reproduce" : "retry", again.command, again.remark});
  }
  if (const std::optional<WayOn> more = way_to_be_surer(report)) {
    steps.push_back({"more runs", more->command, more->remark});
  }
  return steps;
}

// Longer lines are hard to read, however wide the terminal is.
std::size_t text_width() {
  constexpr std::size_t usual = 98, most = 140;
  return std::min(terminal_columns(stdout).value_or(usual), most);
}

void say(const Report& report, const OutputOptions& options) {
  const Story told = tell(report);
  if (options.quiet) {
    fmt::print("{}  {}  ({})\n", painted(report.validity, false), visible_line(told.lead),
               report.record->folder);
  } else {
    const bool has_colour = on_terminal(stdout) && !options.no_color;
    if (options.verbose) {
      fmt::print("{}\n", terminal_summary(report, has_colour));
      if (report.validity != Validity::valid) fmt::print("{}\n", story(report, told));
    }
    fmt::print("{}", first_screen(report, told,
                                  {text_width(), has_colour, next_steps(report, options.program)}));
    fmt::print("{}", last_lines_of(*report.record));
  }
  std::fflush(stdout);
}

}  // namespace

std::string portable_target_name(const RunPlan& plan) {
  const bool is_path = plan.has_own_system();
  return is_path ? find_target(plan.target).name : plan.target;
}

void write_named_files(const Report& report, const OutputOptions& options) {
  if (options.junit) {
    write_file(*options.junit, report.record != nullptr ? junit_of(report) : junit_xml(report));
  }
  if (options.html) write_file(*options.html, html_report(report));
}

ExitCode report_run(JudgedRun& run, const RunFolder& folder, const OutputOptions& options) {
  run.record.version = version_text;
  if (!run.record.costs) run.record.costs.emplace();
  const ExitCode code = exit_code_of(run);
  Report report = report_of(run, code);
  std::vector<Operation> storage;
  report.operations = without_http_headers(report.operations, storage);
  const int written = with_exit_codes([&] {
    write_reports(report, run, folder, options);
    return ExitCode::valid;
  });
  if (!options.is_silent) say(report, options);
  return worse(code, static_cast<ExitCode>(written));
}

void say_ladder(const History& history, const std::string& model, const RunPlan& plan) {
  if (has_transactions(history.operations())) {
    fmt::print("\nThe ladder of isolation\n{}", isolation_ladder(history, {}, {}, budget_of(plan)));
    std::fflush(stdout);
    return;
  }
  fmt::print("\nThe ladder (model {})\n{}", model,
             ladder_words(history, model, {}, budget_of(plan)));
  std::fflush(stdout);
}

}  // namespace faultrig
