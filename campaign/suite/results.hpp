// The results of a suite: one for each cell, merged across shards, and the gate's verdict on them
// all.
#pragma once

#include <string>
#include <vector>

#include "campaign/suite/folder.hpp"
#include "campaign/suite/suite.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// The outcome of a suite: a result for each of its cells, and the one answer of the gate.

// `cells`: those that were to run. What has no result in the folder was not run, since
// `interruption` came or, where that is empty, the budget ended.
SuiteResults results_of(const Suite& suite, const SuiteFolder& folder,
                        const std::vector<Cell>& cells, const std::string& interruption);

// The gate: from the results of all cells to the one answer that a build goes by.

// The standing that decides: the worst of those that the gate does not let pass.
Standing gated_standing(const SuiteResults& results);

// A code of experiment/exit_code.hpp, as a number for results. A suite of which no cell was run is
// unknown.
int exit_code_of(const SuiteResults& results);

// Results of shards put together. The order and the grouping in which that is done make no
// difference, and giving one file twice does no harm.
//
// Cost: linear in the cells, and a logarithm for sorting.

// Throws UsageError where two are of different suites, selections or releases. `names` are those of
// the files, for the message.
void refuse_unlike(const std::vector<SuiteResults>& parts, const std::vector<std::string>& names);

// A cell that is in several parts keeps its worst result; one that was run wins over one that was
// not. `parts` are alike, and at least one.
SuiteResults merged(std::vector<SuiteResults> parts);

// "hash:3/4": what belongs to the shards that are there, and is not. Empty for a whole suite.
std::vector<std::string> missing_shards(const SuiteResults& results);

}  // namespace faultrig
