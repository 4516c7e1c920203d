// The flags of `faultrig run` that ask for many runs, and those modes on a deterministic backend.
#pragma once

#include "campaign/seeds.hpp"
#include "cli/commands.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// The modes of `faultrig run` that make many runs and store only failures. Each chooses
// its strategy from the flags, shows the progress and prints a summary.

ExitCode run_seeds(Runner& runner, const RunFlags& flags);  // also --until-anomaly
ExitCode run_search(Runner& runner, const RunFlags& flags);
ExitCode run_hunt(Experiment experiment, const RunFlags& flags);  // --search on a live backend
ExitCode run_exhaustive(const RunFlags& flags);

// Those of --seeds; else `count` many from `first`. Throws UsageError.
SeedRange seeds_of(const RunFlags& flags, std::uint64_t first, std::uint64_t count);

}  // namespace faultrig

// The flags of `faultrig run` that ask for a search.

namespace CLI {
class App;
}

namespace faultrig {

// Behind --seeds and --until-anomaly, which --exhaustive excludes.
void add_search_flags(CLI::App& run, RunFlags& flags);

}  // namespace faultrig
