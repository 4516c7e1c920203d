// The gate: from the results of all cells to the one answer that a build goes by.
#pragma once

#include "reports/suite/results.hpp"

namespace faultrig {

// The standing that decides: the worst of those that the gate does not let pass.
Standing gated_standing(const SuiteResults& results);

// A code of experiment/exit_code.hpp, as a number for results. A suite of which no cell was run is
// unknown.
int exit_code_of(const SuiteResults& results);

}  // namespace faultrig
