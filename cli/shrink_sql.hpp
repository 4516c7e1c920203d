// `faultrig shrink RUN` for a live run with an SQL anomaly: scripts that show it without faultrig.
#pragma once

#include <optional>

#include "cli/commands.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {

// Shrinks the transaction anomalies of a live SQL run into scripts, by replaying them on a cluster.
// Returns nullopt for any other kind of run. Throws UsageError if it has no such anomaly.
std::optional<ExitCode> shrink_sql_run(const StoredRun& stored, const ShrinkFlags& flags);

}  // namespace faultrig
