// An application may apply a repeated request to the row that it has already, as a cart does by
// raising a quantity. The list then has no second row.
#pragma once

#include <string>
#include <vector>

#include "experiment/checked_run.hpp"

namespace faultrig {

// Makes a valid run of `exactly_once` unknown if repeated requests have a larger quantity or amount
// than all that were sent once. `last_list` has the pages of the latest read.
void doubt_merged_rows(JudgedRun& run, const Options& client,
                       const std::vector<std::string>& last_list);

}  // namespace faultrig
