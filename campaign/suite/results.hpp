// The outcome of a suite: a result for each of its cells, and the one answer of the gate.
#pragma once

#include <string>
#include <vector>

#include "campaign/suite/folder.hpp"
#include "campaign/suite/suite.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// `cells`: those that were to run. What has no result in the folder was not run, since
// `interruption` came or, where that is empty, the budget ended.
SuiteResults results_of(const Suite& suite, const SuiteFolder& folder,
                        const std::vector<Cell>& cells, const std::string& interruption);

}  // namespace faultrig
