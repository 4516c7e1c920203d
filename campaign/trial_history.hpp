// Access to the history of a finished run.
#pragma once

#include "experiment/run_folder.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Applies `analysis` to the run's history, which is on disk if a child process made the run.
template <typename Analysis>
auto analyze_history(const Trial& trial, Analysis analysis) {
  if (!trial.run.history.operations().empty() || trial.folder.empty()) {
    return analysis(trial.run.history);
  }
  return analysis(history_of_run(trial.folder));
}

}  // namespace faultrig
