// From the flags of `faultrig run` to what a runner takes. The flags are merged over the plan's
// file, and no layer below reads them.
#pragma once

#include <cstdint>

#include "cli/commands.hpp"
#include "runner/experiment.hpp"
#include "runner/run_reports.hpp"

namespace faultrig {

// The plan as the user gave it, before any default. Throws UsageError.
RunPlan merged_plan(const RunFlags& flags);
PlanSource source_of(const RunFlags& flags);

// The command line of one run with these flags, without its seed and its output options. It has the
// secrets that the flags have.
std::vector<std::string> command_of_run(const RunFlags& flags);

// `fresh_seed` is used when neither flags nor plan name one. Throws UsageError.
Experiment resolve_experiment(const RunFlags& flags, std::uint64_t fresh_seed);

OutputOptions output_options(const RunFlags& flags);

}  // namespace faultrig
