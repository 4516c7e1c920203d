// The HTML page of a suite: its failures, grouped by probable defect, and a matrix with a square
// for each cell. They link to the pages of the runs.
//
// A square takes about 30 bytes, so a page of ten thousand cells opens at once. If one entry of the
// matrix has more than a few cells, those that passed are only counted.
#pragma once

#include <string>

#include "reports/suite/changes.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// Returns the page. `changes` is nullptr if there is no baseline.
std::string suite_html(const SuiteResults& results, const SuiteChanges* changes);

}  // namespace faultrig
