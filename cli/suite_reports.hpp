// From the results of a suite to what a person and a CI system get of it; the same for `faultrig
// suite` and `faultrig merge`.
#pragma once

#include <filesystem>
#include <optional>

#include "cli/suite_command.hpp"
#include "reports/suite/results.hpp"
#include "runner/output.hpp"

namespace faultrig {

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
void say_suite(const SuiteResults& results, const std::filesystem::path& folder, bool is_quiet);

}  // namespace faultrig
