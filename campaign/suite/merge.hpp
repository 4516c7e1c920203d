// Results of shards put together. The order and the grouping in which that is done make no
// difference, and giving one file twice does no harm.
//
// Cost: linear in the cells, and a logarithm for sorting.
#pragma once

#include <string>
#include <vector>

#include "reports/suite/results.hpp"

namespace faultrig {

// Throws UsageError where two are of different suites, selections or releases. `names` are those of
// the files, for the message.
void refuse_unlike(const std::vector<SuiteResults>& parts, const std::vector<std::string>& names);

// A cell that is in several parts keeps its worst result; one that was run wins over one that was
// not. `parts` are alike, and at least one.
SuiteResults merged(std::vector<SuiteResults> parts);

// "hash:3/4": what belongs to the shards that are there, and is not. Empty for a whole suite.
std::vector<std::string> missing_shards(const SuiteResults& results);

}  // namespace faultrig
