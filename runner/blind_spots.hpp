// Warns of anomalies that a valid run of a bank or a queue could not have detected.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Adds warnings to the run's record, if the run is valid.
void warn_of_blind_spots(JudgedRun& run);

}  // namespace faultrig
