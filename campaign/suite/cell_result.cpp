#include "campaign/suite/cell_result.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <system_error>

#include "campaign/campaign.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "experiment/exit_code.hpp"
#include "experiment/run_folder.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "reports/story/story.hpp"
#include "runner/bundled.hpp"
#include "runner/subprocess_runner.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_story_size = 20'000;
constexpr std::size_t max_headline_size = 300;

std::string shortened_text(const std::string& text, std::size_t most) {
  if (text.size() <= most) return text;
  std::size_t end = most;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  return text.substr(0, end) + " ...";
}

// By the files that a run writes first and last.
std::chrono::duration<double> time_taken(const fs::path& run) {
  std::error_code none;
  const auto begun = fs::last_write_time(run / "plan.toml", none);
  const auto ended = fs::last_write_time(run / "run.json", none);
  return none ? std::chrono::duration<double>() : ended - begun;
}

std::string image_of(const fs::path& run) {
  return run.empty() ? "" : read_optional_json(run / "machine.json").string_or("image", "");
}

// Commands as somebody would type them: the program by the name it is known by.
std::string with_known_program(const std::string& text) {
  static const std::string program = (programs_folder() / "faultrig").string();
  return strings::replace_all(text, program, "faultrig");
}

CellResult begun_result(const PlannedCell& cell) {
  CellResult result = blank_result(cell.cell);
  result.backend = cell.backend.name;
  result.seed = fmt::format("{}", cell.seed);
  return result;
}

// Its log says what ended it.
CellResult without_verdict(const PlannedCell& cell, const fs::path& runs) {
  CellResult result = begun_result(cell);
  const auto lines = last_lines(runs / child_output_name, 20);
  std::string last = lines.empty() ? "" : lines.back();
  if (last.starts_with("faultrig: ")) last.erase(0, last.find(' ') + 1);
  result.headline = shortened_text(visible(last), max_headline_size);
  result.story = visible(fmt::format("{}\n", fmt::join(lines, "\n")));
  return result;
}

// `story` is empty for a valid run.
CellResult cell_result_with(const PlannedCell& cell, const RunResult& run,
                            const std::string& story) {
  CellResult result = begun_result(cell);
  result.verdict = run.validity;
  result.exit_code = static_cast<int>(run.exit_code);
  if (result.workload.empty()) result.workload = run.workload;
  if (run.seed) result.seed = fmt::format("{}", *run.seed);
  for (const auto& [kind, counts] : run.operations) result.operations += counts.ok;
  result.faults_injected = run.faults;
  result.faults_effective = run.effective_faults;
  result.updates_under_faults = run.updates_under_faults;
  for (const Finding& finding : run.findings) result.findings.push_back(finding.name());
  result.repeat_with = with_known_program(run.repeat_with);
  if (!story.empty()) {
    result.headline =
        shortened_text(run.headline.empty() ? run.reason() : run.headline, max_headline_size);
    result.story = shortened_text(with_known_program(story), max_story_size);
  }
  if (!run.environment_error.empty() && run.validity == Validity::unknown) {
    const std::string& error = run.environment_error;
    result.headline = shortened_text(error.substr(0, error.find('\n')), max_headline_size);
  }
  if (misses_plan_expectation(result)) {
    result.headline = "the plan expects a different verdict than the run had";
  }
  return result;
}

// Nothing if the run left no verdict.
std::optional<RunResult> result_in(const fs::path& folder) {
  if (folder.empty()) return std::nullopt;
  StoredResult stored = read_run_result(folder);
  if (stored.state != StoredResult::State::judged) return std::nullopt;
  return std::move(stored.result);
}

std::string story_in(const fs::path& folder, const RunResult& run) {
  const fs::path file = folder / "story.txt";
  return run.validity != Validity::valid && fs::exists(file) ? read_file(file) : "";
}

// "stale-read" and "Stale read" are one name.
std::string plain_name(std::string_view name) {
  std::string text;
  for (const char c : name) {
    const bool is_gap = c == '-' || c == '_';
    text += is_gap ? ' ' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return text;
}

bool shows(const CellResult& result, const std::string& anomaly) {
  const std::string wanted = plain_name(anomaly);
  return std::any_of(result.findings.begin(), result.findings.end(), [&](const std::string& found) {
    return plain_name(found).find(wanted) != std::string::npos;
  });
}

std::string below_floor(const CellResult& result, const MinActivity& floors) {
  const auto words = [](std::uint64_t is, std::uint64_t least, const char* what) {
    return fmt::format("only {} {}, but at least {} are required", is, what, least);
  };
  if (result.operations < floors.operations) {
    return words(result.operations, floors.operations, "operations succeeded");
  }
  if (result.faults == "none") return "";
  if (result.faults_effective < floors.faults) {
    return words(result.faults_effective, floors.faults, "faults took effect");
  }
  if (result.updates_under_faults < floors.updates_under_faults) {
    return words(result.updates_under_faults, floors.updates_under_faults,
                 "updates succeeded under faults");
  }
  return "";
}

void assess_anomaly(CellResult& result, const Expectation& expectation) {
  const std::string found =
      result.findings.empty() ? "an anomaly" : fmt::format("{}", fmt::join(result.findings, ", "));
  if (!expectation.is_anomaly) {
    result.status = CellStatus::anomaly;
    result.reason = result.headline.empty() ? found : result.headline;
  } else if (expectation.anomaly.empty() || shows(result, expectation.anomaly)) {
    result.status = CellStatus::expected;
    result.reason = found + ", as expected";
  } else {
    result.status = CellStatus::anomaly;
    result.reason = fmt::format("expected `{}`, but found {}", expectation.anomaly, found);
  }
}

void assess_valid(CellResult& result, const Expectation& expectation) {
  if (expectation.is_anomaly) {
    result.status = CellStatus::missing_anomaly;
    result.reason = fmt::format(
        "expected {}, but the run is valid",
        expectation.anomaly.empty() ? std::string("an anomaly") : "`" + expectation.anomaly + "`");
    return;
  }
  result.reason = below_floor(result, expectation.min_activity);
  result.status = result.reason.empty() ? CellStatus::passed : CellStatus::insufficient_activity;
}

bool ended_with(const CellResult& result, ExitCode code) {
  return result.exit_code == static_cast<int>(code);
}

void assess_other(CellResult& result) {
  constexpr int by_signal = 128;  // and more, as shells say it
  const bool is_refusal =
      ended_with(result, ExitCode::environment) || ended_with(result, ExitCode::usage);
  const bool is_crash = result.exit_code > by_signal || result.exit_code < 0;
  result.status = is_refusal                                  ? CellStatus::environment
                  : ended_with(result, ExitCode::interrupted) ? CellStatus::not_run
                  : is_crash                                  ? CellStatus::crashed
                                                              : CellStatus::unknown;
  result.reason =
      result.headline.empty() ? fmt::format("exit code {}", result.exit_code) : result.headline;
}

void apply_quarantine(CellResult& result, const Expectation& expectation, std::string_view today) {
  if (expectation.quarantine.empty() || is_passing_status(result.status)) return;
  if (result.status == CellStatus::not_run) return;
  if (!expectation.until.empty() && today > expectation.until) {
    result.reason += fmt::format(" (the quarantine ended on {})", expectation.until);
    return;
  }
  result.reason = fmt::format("{}: {} (quarantine: {}{})", to_string(result.status), result.reason,
                              expectation.quarantine,
                              expectation.until.empty() ? "" : ", until " + expectation.until);
  result.status = CellStatus::quarantined;
}

}  // namespace

CellResult blank_result(const Cell& cell) {
  CellResult result;
  result.id = cell.id;
  result.target = cell.target.empty() ? cell.plan : cell.target;
  result.workload = cell.workload;
  result.faults = cell.faults;
  result.backend = cell.backend;
  result.options = cell.options;
  return result;
}

CellResult cell_result_of(const PlannedCell& cell, const Trial& trial) {
  if (trial.result.validity == Validity::valid) return cell_result_with(cell, trial.result, "");
  const Report report = report_of(trial.run, trial.result.exit_code);
  const Story told = tell(report);
  RunResult result = trial.result;
  result.headline = told.lead;
  return cell_result_with(cell, result, story(report, told));
}

CellResult read_cell_run(const PlannedCell& cell, const fs::path& runs, const EndedRun& ended) {
  const fs::path folder = latest_run(runs);
  std::optional<RunResult> run = result_in(folder);
  if (run) run->exit_code = static_cast<ExitCode>(ended.exit_code);
  if (run && run->stopped_by == StopCause::signal) ignore_goals(*run);
  CellResult result =
      run ? cell_result_with(cell, *run, story_in(folder, *run)) : without_verdict(cell, runs);
  result.exit_code = ended.exit_code;
  result.seconds = ended.seconds.count();
  result.image = image_of(folder);
  return result;
}

std::optional<CellResult> recover_cell_result(const PlannedCell& cell, const fs::path& runs) {
  const fs::path folder = latest_run(runs);
  const std::optional<RunResult> run = result_in(folder);
  // run.json is what a run writes last.
  if (!run || !fs::exists(folder / "run.json")) return std::nullopt;
  // An anomaly wins over an interruption, but the whole run may show more.
  const bool was_cut_short =
      run->stopped_by == StopCause::signal || !run->environment_error.empty();
  if (was_cut_short || run->exit_code > ExitCode::unknown) return std::nullopt;
  CellResult result = cell_result_with(cell, *run, story_in(folder, *run));
  result.seconds = time_taken(folder).count();
  result.image = image_of(folder);
  return result;
}

bool misses_plan_expectation(const CellResult& result) {
  return result.verdict == Validity::valid && ended_with(result, ExitCode::unknown);
}

void assess(CellResult& result, const Expectation& expectation, std::string_view today) {
  result.reason.clear();
  result.fingerprint.clear();
  if (result.verdict == Validity::invalid) {
    assess_anomaly(result, expectation);
    const std::string& first = result.findings.empty() ? result.headline : result.findings.front();
    result.fingerprint = fmt::format("{} {}: {}", result.target, result.workload, first);
  } else if (result.exit_code == 0 || (expectation.is_anomaly && misses_plan_expectation(result))) {
    assess_valid(result, expectation);
  } else {
    assess_other(result);
  }
  apply_quarantine(result, expectation, today);
}

}  // namespace faultrig
