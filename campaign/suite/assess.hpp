// Compares the run of a cell with its expected result.
#pragma once

#include <string_view>

#include "campaign/suite/cell.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// The run is valid, and its plan promises another verdict.
bool breaks_promise_of_plan(const CellResult& result);

// Sets standing, reason and fingerprint from the figures and the verdict of the run. `today` is
// like 2027-03-01. What the suite expects goes before what a plan promises.
void assess(CellResult& result, const Expectation& expectation, std::string_view today);

}  // namespace faultrig
