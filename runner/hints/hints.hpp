// Hints in the report of a stored run: what its failure looks like, or what a valid run left out.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"
#include "runner/hints/sightings.hpp"

namespace faultrig {

// Names the families of faults that a valid run did not try, unless it has a hint already.
void add_untried_faults_hint(JudgedRun& run);
// Adds the commands that reveal a planted bug, if a live run with that bug found nothing.
void add_planted_bug_hint(JudgedRun& run, const TargetManifest& manifest);

// Replaces the hints of a simulated run: what its failure resembles if it is invalid, or which
// seeds, faults and situations remain untested if it is valid. Requires `run.record.repeat_with`.
void add_simulation_hints(JudgedRun& run, const TargetManifest& manifest, const RunNotes& notes);

}  // namespace faultrig
