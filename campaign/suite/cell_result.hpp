// Turns the run of a cell into its result, and compares that with what was expected.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "campaign/suite/cell.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// From the run of a cell to its result.

// What is known of a cell that has not run.
CellResult blank_result(const Cell& cell);

CellResult cell_result_of(const PlannedCell& cell, const Trial& trial);

struct EndedRun {
  int exit_code = 0;  // 128 + signal where a signal ended it
  std::chrono::duration<double> seconds{};
};

// The run has left its folder below `runs`. Where it has no verdict, `ended` and its log say what
// became of it.
CellResult read_cell_run(const PlannedCell& cell, const std::filesystem::path& runs,
                         const EndedRun& ended);

// The same of a run that had finished when we were killed; nothing where it has to run again.
std::optional<CellResult> finished_before(const PlannedCell& cell,
                                          const std::filesystem::path& runs);

// Compares the run of a cell with its expected result.

// The run is valid, and its plan promises another verdict.
bool violates_plan_guarantee(const CellResult& result);

// Sets standing, reason and fingerprint from the figures and the verdict of the run. `today` is
// like 2027-03-01. What the suite expects goes before what a plan promises.
void assess(CellResult& result, const Expectation& expectation, std::string_view today);

}  // namespace faultrig
