// Finds a service that never talked to a database that it depends on. A program with a wrong
// address may carry on without its cache or its store of idempotency keys, and is then not the
// system that its user means to test. Cost: the end of one log for each such service.
#pragma once

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Warns of such a service. If it has also tried to reach the database on its own loopback address,
// the run becomes unknown, or a setup error if no request succeeded.
void doubt_unused_dependencies(JudgedRun& run, const TargetManifest& manifest);

}  // namespace faultrig
