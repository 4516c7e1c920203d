// Says what a valid run of an application has left untested.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"
#include "live/clients/client_run.hpp"

namespace faultrig {

// Notes for how long late duplicates were watched for, which databases no kill has hit, whether
// rows counted as done although their work may be unfinished, and which requests stayed in
// progress.
void note_untested_parts(JudgedRun& run, const TargetManifest& manifest,
                         const live::ClientRun& clients);

}  // namespace faultrig
