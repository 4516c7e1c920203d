// What a search learns from a run of which it has only the folder: the events that nodes logged,
// the answers and refusals that clients got, and the faults.
//
// Times of logs are a tenth of a second late at most. Cost: reading logs and history.
#pragma once

#include <filesystem>

#include "campaign/search/search.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Without its outcome. A run that has left nothing has shown nothing.
SearchedRun searched_run_in(const std::filesystem::path& folder, const RunPlan& plan,
                            const TargetManifest& manifest);

}  // namespace faultrig
