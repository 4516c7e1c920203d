// What a listener would have heard during a run of which only the folder is left: the events that
// nodes logged, and the errors that clients got.
//
// Times of logs are a tenth of a second late at most. Cost: reading the logs.
#pragma once

#include <filesystem>

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/sim/run_listener.hpp"

namespace faultrig {

// Requires the record and the history of `run`.
void replay_logs(const std::filesystem::path& folder, const JudgedRun& run,
                 const TargetManifest& manifest, sim::RunListener& listener);

}  // namespace faultrig
