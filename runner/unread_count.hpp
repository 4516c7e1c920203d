// Rules out that a counter's anomaly comes from a count that was there before the run.
//
// Clients read that count before their first add, but go ahead if the read keeps failing. Cost:
// none unless the run is invalid; then O(n log n).
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Makes the verdict unknown if no read preceded the first add, and a later one was too high.
void doubt_unread_count(JudgedRun& run);
// Makes it unknown if reads showed 0 until a count appeared that no adds explain, as from a server
// that loads its old count in the background.
void doubt_late_initial_count(JudgedRun& run);

}  // namespace faultrig
