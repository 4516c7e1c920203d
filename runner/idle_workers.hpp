// Rules out that missing updates come from a background worker that was never set up correctly.
#pragma once

#include <string>

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Makes an invalid run unknown if the system has a background worker and no response showed any
// update, or an eventual invariant has a row left for each. So does missing work while a worker
// logs that its login, database or host name is wrong. A run with a crash or a failed recovery
// stays invalid.
void doubt_idle_workers(JudgedRun& run, const TargetManifest& manifest);

// Returns whether a log line says that a server has rejected a password, or wants one.
bool reports_rejected_login(const std::string& line);

// Returns whether work is missing or an invariant is broken, and nothing else is wrong.
bool may_only_lack_work(const JudgedRun& run);

}  // namespace faultrig
