// Turns the flags of `faultrig run` into the inputs of a runner. Flags override the plan file, and
// no lower layer reads them.
#pragma once

#include <cstdint>

#include "cli/commands.hpp"
#include "runner/experiment.hpp"
#include "runner/run_reports.hpp"

namespace faultrig {

// Returns the plan file with the flags applied, before any defaults. Throws UsageError.
RunPlan merged_plan(const RunFlags& flags);
// Returns whether the plan comes from a --plan file or from flags alone.
PlanSource source_of(const RunFlags& flags);

// Returns the command line of one run with these flags, without its seed and output options.
// Secrets in the flags are not masked.
std::vector<std::string> command_of_run(const RunFlags& flags);

// Merges the flags and the plan, and adds the manifest and all defaults. `fresh_seed` is used if
// neither gives a seed. Throws UsageError.
Experiment resolve_experiment(const RunFlags& flags, std::uint64_t fresh_seed);

OutputOptions output_options(const RunFlags& flags);

}  // namespace faultrig
