// Translates the cells of a suite into the flags of `faultrig run`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "campaign/suite/cell.hpp"
#include "campaign/suite/suite.hpp"

namespace faultrig {

// Resolves and validates all cells before any runs. Throws one UsageError that names every cell
// that cannot run, and why. Paths in the suite's file are relative to its folder.
std::vector<PlannedCell> plan_cells(const Suite& suite, const std::vector<Cell>& cells);

// Sets `cell.seed` to the cell's fixed seed, or else to one derived from `suite_seed`.
void assign_cell_seed(PlannedCell& cell, std::uint64_t suite_seed);

}  // namespace faultrig
