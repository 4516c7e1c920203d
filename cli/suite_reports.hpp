// What a person and a CI system see of a suite, while it runs and afterwards.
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

// From the results of a suite to what a person and a CI system get of it; the same for `faultrig
// suite` and `faultrig merge`.

// The file itself, or that of a suite's folder; of a folder with suites, as --results names it,
// that of the last one. It may not be there.
std::filesystem::path results_file(const std::filesystem::path& path);
// What stands in the file. Throws UsageError.
SuiteResults results_in_file(const std::filesystem::path& path);

// Read before a suite begins: by then it may be what `latest` points at. Throws UsageError.
std::optional<SuiteResults> read_baseline(const SuiteOutputs& outputs);

// The files of the folder, and those that the user names. What cannot be written is said, and is
// the exit code.
ExitCode write_suite_reports(const SuiteResults& results, const std::filesystem::path& folder,
                             const SuiteOutputs& outputs,
                             const std::optional<SuiteResults>& baseline);

// The verdict, the cells that did not pass, and the first story.
void print_suite(const SuiteResults& results, const std::filesystem::path& folder, bool is_quiet);

// The progress display of a suite. On a terminal one line is rewritten, and cells that did not pass
// stay above it; elsewhere, as in CI, there are plain lines, a few thousand at most.

class SuiteDisplay {
 public:
  // `cells` of them will run.
  SuiteDisplay(std::size_t cells, bool is_quiet);
  void ended(const CellResult& result);
  // Shows at most a line every while.
  void tick(std::size_t running, const std::string& longest);
  // Removes the live line.
  void finish() const;

 private:
  std::string counts(std::size_t running) const;

  std::size_t cells_;
  bool is_quiet_;
  bool is_live_;
  std::size_t done_ = 0;
  std::size_t bad_ = 0;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point next_ = start_;
  std::chrono::steady_clock::time_point last_end_ = start_;  // of a cell
};

// "1 min 20 s", "8.3 s".
std::string duration_words(double seconds);

}  // namespace faultrig
