// Rules out that an anomaly comes from refusals that an HTTP API sent with a 2xx status.
//
// No list of field names covers every way to say "declined". But if some of the responses to one
// kind of update share a word or a flag that the others lack, and the history has no anomaly once
// exactly these updates count as failed, then clients cannot tell that the system is wrong.
//
// Cost: none unless the run is invalid; then a pass over the transcript and at most 8 checks.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/transcript.hpp"

namespace faultrig {

// Makes the verdict unknown if refusals explain it. An update with an `_answer` is left as it is.
void doubt_soft_refusals(JudgedRun& run, const Transcript& transcript, const Workload& workload,
                         const Options& client);

}  // namespace faultrig
