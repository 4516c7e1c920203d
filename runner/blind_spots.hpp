// Warns of anomalies that a valid run of a bank, a counter or a queue could not have detected.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Adds such a warning to the record, if the run is valid and its manifest is the user's own. A
// queue that lacks several elements although it had no faults becomes unknown instead.
void warn_of_blind_spots(JudgedRun& run);

}  // namespace faultrig
