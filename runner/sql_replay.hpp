// Starts the cluster of a stored run again, without faults or load, to play SQL schedules on it.
#pragma once

#include <functional>

#include "harness/sql_schedule.hpp"
#include "harness/transcript.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Calls `work` once the cluster is ready, perhaps in a child process, and returns its exit code.
// Throws EnvironmentError if the cluster does not start.
ExitCode with_sql_cluster(const StoredRun& stored, const OutputOptions& output,
                          const std::function<ExitCode(const SqlReplayFunction&)>& work);

}  // namespace faultrig
