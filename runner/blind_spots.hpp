// Warns of anomalies that a valid run could not have detected.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Adds a warning if a valid bank, counter or queue run of a user's manifest could not have detected
// some kind of anomaly. A queue that lacks several elements although it had no faults becomes
// unknown instead, and so do IDs that differ only in a timestamp.
void warn_of_blind_spots(JudgedRun& run);

}  // namespace faultrig
