// The progress display and the reports of `faultrig suite` and `faultrig merge`.
#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>

#include "cli/suite_command.hpp"
#include "reports/suite/results.hpp"
#include "runner/output.hpp"

namespace faultrig {

// Returns the suite.json that `path` refers to, which may not exist. `path` is the file itself, a
// suite's folder, or a --results folder, in which case the latest suite is meant.
std::filesystem::path results_file(const std::filesystem::path& path);
// Reads the results of a suite. Throws UsageError.
SuiteResults results_in_file(const std::filesystem::path& path);

// Reads the --baseline, if there is one. Call it before the suite starts, which changes what
// `latest` points to. Throws UsageError.
std::optional<SuiteResults> read_baseline(const SuiteOutputs& outputs);

// Writes the reports into `folder` and to the paths in `outputs`. A failure to write is printed,
// and returned as the exit code.
ExitCode write_suite_reports(const SuiteResults& results, const std::filesystem::path& folder,
                             const SuiteOutputs& outputs,
                             const std::optional<SuiteResults>& baseline);

// Prints the verdict, the cells that did not pass, and the explanation of the first anomaly.
void print_suite(const SuiteResults& results, const std::filesystem::path& folder, bool is_quiet);

// The progress display of a suite. On a terminal one line is rewritten, and cells that did not pass
// stay above it; elsewhere, as in CI, there are plain lines, a few thousand at most.
class SuiteDisplay {
 public:
  // `cells` is the number of cells that will run.
  SuiteDisplay(std::size_t cells, bool is_quiet);
  // Counts a finished cell of the test matrix and, unless quiet, prints its result. A pass is not
  // printed on a terminal or in a large suite.
  void ended(const CellResult& result);
  // Updates the progress line, at a limited rate. `longest` is the longest-running cell.
  void tick(std::size_t running, const std::string& longest);
  // Erases the progress line from the terminal.
  void finish() const;

 private:
  // Returns the text of the progress line, with an estimate of the time left.
  std::string counts(std::size_t running) const;

  std::size_t cells_;
  bool is_quiet_;
  bool is_live_;
  std::size_t done_ = 0;
  std::size_t bad_ = 0;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point next_ = start_;
  std::chrono::steady_clock::time_point last_end_ = start_;  // when a cell last ended
};

// Formats a duration as "1 min 20 s" or "8.3 s".
std::string format_elapsed_seconds(double seconds);

}  // namespace faultrig
