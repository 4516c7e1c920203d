// Says what a valid run of an application has left untested.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"
#include "live/clients/client_run.hpp"

namespace faultrig {

// Notes for how long late duplicates were watched for, which databases no kill has hit, and whether
// rows counted as done although a worker may have yet to finish them.
void note_untested_parts(JudgedRun& run, const TargetManifest& manifest,
                         const live::ClientRun& clients);

}  // namespace faultrig
