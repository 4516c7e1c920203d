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

// Returns the result of a cell that has not run.
CellResult blank_result(const Cell& cell);

// Converts a finished run of the cell into its result, which `assess` then compares with the
// expectation.
CellResult cell_result_of(const PlannedCell& cell, const Trial& trial);

// How the process that ran a cell exited.
struct EndedRun {
  int exit_code = 0;  // 128 + signal where a signal ended it
  std::chrono::duration<double> seconds{};
};

// Reads a cell's result from its run folder below `runs`. If the run left no verdict, the result is
// derived from `ended` and its log.
CellResult read_cell_run(const PlannedCell& cell, const std::filesystem::path& runs,
                         const EndedRun& ended);

// Returns the result of a run that had finished before the suite was killed, or nothing if the cell
// must run again.
std::optional<CellResult> recover_cell_result(const PlannedCell& cell,
                                              const std::filesystem::path& runs);

// Returns whether the run is valid although its plan expects another verdict.
bool misses_plan_expectation(const CellResult& result);

// Compares a run with the expectation, and sets the result's `status`, `reason` and `fingerprint`.
// The suite's expectation overrides the plan's. `today`, such as "2027-03-01", is for quarantines.
void assess(CellResult& result, const Expectation& expectation, std::string_view today);

}  // namespace faultrig
