// Without `client.answer`, an ID is the whole body, and a timestamp in it makes each one unique.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Matches the name of a field such as `createdOn` or `timestamp`, but not `update_id`.
bool names_time(const std::string& field);

// Makes a valid run unknown if two IDs are objects that differ only in metadata, or are 7 and "7".
// Warns if IDs have several fields, since any of them can hide a duplicate.
void doubt_composite_ids(JudgedRun& run, const Options& client);

}  // namespace faultrig
