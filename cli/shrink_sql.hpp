// `faultrig shrink RUN` for a live run with an SQL anomaly: scripts that show it without faultrig.
#pragma once

#include <optional>

#include "cli/commands.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {

// Shrinks the run into SQL scripts. Returns nothing unless it is a live run with an SQL anomaly.
std::optional<ExitCode> shrink_sql_run(const StoredRun& stored, const ShrinkFlags& flags);

}  // namespace faultrig
