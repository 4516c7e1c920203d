// Reads what a run's record says about an eventual SQL invariant that never came to hold.
#pragma once

#include <cstddef>

#include "harness/run/run_record.hpp"

namespace faultrig {

// Returns how many rows the query still returned at the end, or 0 for another kind of invariant.
std::size_t remaining_rows(const BrokenInvariant& broken);

}  // namespace faultrig
