// The results of a suite: one for each cell, merged across shards, and the verdict of the gate,
// which decides whether a CI build passes.
#pragma once

#include <string>
#include <vector>

#include "campaign/suite/folder.hpp"
#include "campaign/suite/suite.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// Collects the results of the selected `cells` from the folder. A cell without a result counts as
// not run, because of `interruption` or, if that is empty, because the budget ran out.
SuiteResults results_of(const Suite& suite, const SuiteFolder& folder,
                        const std::vector<Cell>& cells, const std::string& interruption);

// Returns the worst status among the cells that fail the gate, or `passed` if none does.
CellStatus gate_status(const SuiteResults& results);

// Returns the suite's exit code (experiment/exit_code.hpp). A suite in which no cell ran is
// unknown.
int exit_code_of(const SuiteResults& results);

// Throws UsageError if the parts come from different suites, selections or releases. `names` are
// their file names, for the message.
void require_mergeable(const std::vector<SuiteResults>& parts,
                       const std::vector<std::string>& names);

// Merges the results of shards. Requires at least one part, and that `require_mergeable` accepts
// them. A cell in several parts keeps its worst result, and any result replaces "not run". Order,
// grouping and duplicates make no difference. Cost: O(n log n) in the cells.
SuiteResults merged(std::vector<SuiteResults> parts);

// Returns the shards, such as "hash:3/4", that the results lack; none if the suite is complete.
std::vector<std::string> missing_shards(const SuiteResults& results);

// Returns how many of the suite's cells are in none of the merged shards, as when balanced shards
// were given different timings. That is not known if only some cells were selected.
std::uint64_t missing_cells(const SuiteResults& results);

}  // namespace faultrig
