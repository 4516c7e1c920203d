// `faultrig run --search`: many runs, each chosen by what the earlier ones showed, and what there
// is to say of them.
#pragma once

#include "cli/commands.hpp"
#include "cli/experiment.hpp"

namespace faultrig {

ExitCode run_search(const Experiment& experiment, const RunFlags& flags);

// Runs, stores and reports what a search has made of the plan of `searched`.
ExitCode report_plan(const RunPlan& plan, const Experiment& searched, const RunFlags& flags);

}  // namespace faultrig
