// Rules out that an anomaly comes from the way in which faultrig read an HTTP API's responses.
//
// No list of field names covers every API. So an invalid run is checked again under other readings
// of the responses in its transcript: some of them were refusals, or the value was in another
// field. If such a reading leaves no anomaly, then clients cannot tell that the system is wrong. A
// reading must follow from what the responses say, so a well-formed wrong answer stays invalid.
//
// Cost: none unless the run is invalid; then a few passes over the transcript, and a limited number
// of checks.
#pragma once

#include <string>
#include <vector>

#include "experiment/checked_run.hpp"
#include "harness/transcript.hpp"

namespace faultrig {

// Makes an invalid run unknown if its anomaly may come from misinterpreted responses, such as a
// value taken from the wrong field, and says what to change in [client]. `last_list` has the pages
// of the last list that was read, which the transcript cuts short.
void doubt_misread_responses(JudgedRun& run, const Transcript& transcript, const Workload& workload,
                             const Options& client, const std::vector<std::string>& last_list);

}  // namespace faultrig
