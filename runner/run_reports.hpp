// Writes the reports of a checked run to its folder and the terminal, for every backend.
#pragma once

#include <optional>
#include <string>

#include "experiment/checked_run.hpp"
#include "experiment/exit_code.hpp"
#include "harness/store.hpp"
#include "reports/report.hpp"

namespace faultrig {

// Where runs are stored, how much is printed, and the files that the user names in addition.
struct OutputOptions {
  std::string program = "faultrig";  // how faultrig was invoked, for the commands that it suggests
  std::string runs_folder = "runs";
  bool quiet = false;
  bool verbose = false;  // also print the tables and the full explanation, before the summary
  bool no_color = false;
  bool ladder = false;  // also print the strongest consistency models that the history satisfies
  std::optional<std::string> junit = {};
  std::optional<std::string> html = {};
  bool is_silent = false;  // not even the verdict is printed
};

// Writes the reports and then prints the verdict, so that the files exist by the time it is read.
// The verdict is printed even if the disk is full. Adds faultrig's version and the time for
// reporting to the record, and returns the run's exit code.
ExitCode report_run(JudgedRun& run, const RunFolder& folder, const OutputOptions& options);

// Writes the files that --junit and --html ask for. Throws EnvironmentError.
void write_named_files(const Report& report, const OutputOptions& options);

// Returns the target's name in place of the path of a manifest or compose file, which would differ
// between hosts. Any other target, including a program's path, is returned unchanged.
std::string portable_target_name(const RunPlan& plan);

// Prints the strongest consistency models that the history satisfies, whichever one the run was
// checked against. `model` is the workload's data model.
void say_ladder(const History& history, const std::string& model, const RunPlan& plan);

// Returns a report that refers to `run`, which must outlive it.
inline Report report_of(const JudgedRun& run, ExitCode code = ExitCode::valid) {
  return {&run.record, run.history.operations(), run.judgement.verdicts, run.judgement.validity,
          static_cast<int>(code)};
}

}  // namespace faultrig
