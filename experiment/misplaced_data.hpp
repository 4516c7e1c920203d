// Finds a system that keeps its data outside {data}, where faults do not act as on a real host:
// a restart empties /tmp, a power failure spares the rest, and concurrent runs share it
// (shared_data.hpp). The verdict is then unknown.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/run_record.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Records signs that the system keeps its data outside {data}: `has_empty_data` if no node stored
// anything there, and `discarded_file` if such a system or service lost a file in /tmp. The nodes
// must have stopped, and their data folders must be in the run folder.
void note_misplaced_data(const RunFolder& folder, const TargetManifest& manifest,
                         RunRecord& record);

// Makes the verdict unknown if the record shows that data outside {data} may explain the result.
void doubt_run_with_misplaced_data(JudgedRun& run, const Workload& workload);

}  // namespace faultrig
