// Rules out mistakes in the setup that make a list differ from what clients sent: old data, numbers
// that come back as strings or objects, and a cart with pages. Cost: a lookup for each element
// read.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Makes an invalid run of `set`, `cart` or `kafka` unknown if a mistake in the setup may explain
// it: old data, numbers that come back as strings or objects, or a paginated cart. The second also
// applies to registers, queues and word counts, and the first two to transactions. A `counter` may
// have counted the rows of one page.
void doubt_list_mistakes(JudgedRun& run);

}  // namespace faultrig
