// From the cells of a suite to the flags of `faultrig run`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "campaign/suite/cell.hpp"
#include "campaign/suite/suite.hpp"

namespace faultrig {

// All cells, resolved. What can be refused is refused here: one UsageError names every cell that
// could not run, and why. Paths in the suite's file are read from its folder.
std::vector<PlannedCell> plan_cells(const Suite& suite, const std::vector<Cell>& cells);

// The seed of the cell, or one that follows from that of the suite.
void give_seed(PlannedCell& cell, std::uint64_t suite_seed);

}  // namespace faultrig
