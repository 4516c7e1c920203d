// Warns of anomalies that a valid run could not have detected.
#pragma once

#include "experiment/checked_run.hpp"
#include "live/clients/client_run.hpp"

namespace faultrig {

// Adds a warning if a valid bank, counter or queue run of a user's manifest could not have detected
// some kind of anomaly. A queue that lacks several elements although it had no faults becomes
// unknown instead, and so do IDs that differ only in a timestamp, and one server
// whose `delete` run ends with overwritten values.
void warn_of_blind_spots(JudgedRun& run, const Options& client);

// Makes a valid run unknown if the rows that its last list left out may be duplicates: some element
// has more of them than it had attempts that did not succeed. So it does if all work has failed.
void doubt_marked_rows(JudgedRun& run, const live::ClientRun& clients);

// Makes a valid run unknown if reads showed one ETag with two values of a key.
void doubt_reused_etag(JudgedRun& run, const live::ClientRun& clients);

}  // namespace faultrig
