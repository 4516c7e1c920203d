// From a checked run to what a person gets of it: the files in its folder and the words on the
// terminal; the same for every backend.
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
  std::string program = "faultrig";  // as it was called, for the commands that come next
  std::string runs_folder = "runs";
  bool quiet = false;
  bool verbose = false;  // the tables and the whole story, before the first screen
  bool no_color = false;
  bool ladder = false;  // also print the strongest consistency models that the history satisfies
  std::optional<std::string> junit = {};
  std::optional<std::string> html = {};
  bool is_silent = false;  // not even the verdict is printed
};

// Stores the verdict and then prints it, so that a reader of the output finds the files. A full
// disk costs the files and not the output. The record gets the release and the cost of reporting.
// Returns the exit code of the run.
ExitCode report_run(JudgedRun& run, const RunFolder& folder, const OutputOptions& options);

// The files of --junit and --html. Throws EnvironmentError.
void write_named_files(const Report& report, const OutputOptions& options);

// The plan may name its target by a path, which differs from host to host.
std::string portable_target_name(const RunPlan& plan);

// The strongest promises that the history keeps, whatever the workload is checked by. `model` is
// that of the workload.
void say_ladder(const History& history, const std::string& model, const RunPlan& plan);

// It borrows from `run`.
inline Report report_of(const JudgedRun& run, ExitCode code = ExitCode::valid) {
  return {&run.record, run.history.operations(), run.judgement.verdicts, run.judgement.validity,
          static_cast<int>(code)};
}

}  // namespace faultrig
