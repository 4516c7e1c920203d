// The page of a suite, one file in the form of all pages: what went wrong, grouped by what is
// likely one defect, and the matrix with a square for each cell. Links lead into the pages of the
// runs.
//
// A square costs some 30 bytes, so that pages of ten thousand cells open at once; of more than a
// few in one place, those that passed are a number.
#pragma once

#include <string>

#include "reports/suite/changes.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// `changes` may be nullptr: there is no baseline.
std::string suite_html(const SuiteResults& results, const SuiteChanges* changes);

}  // namespace faultrig
