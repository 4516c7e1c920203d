// The modes of `faultrig run` that make many runs and store only the failures. Each builds its
// strategy from the flags, runs the campaign with a progress display, and prints a summary.
#pragma once

#include "campaign/seeds.hpp"
#include "cli/commands.hpp"
#include "runner/runner.hpp"

namespace CLI {
class App;
}

namespace faultrig {

// Runs the same plan with many seeds (--seeds, --until-anomaly), and prints how often it failed.
ExitCode run_seeds(Runner& runner, const RunFlags& flags);
// Runs --search on a deterministic backend: looks for failures in variations of the run, and prints
// a summary.
ExitCode run_search(Runner& runner, const RunFlags& flags);
// Runs --search on a live backend: tries varied plans within the time budget, shrinks the failures
// and writes a report.
ExitCode run_hunt(Experiment experiment, const RunFlags& flags);
// Runs --exhaustive: simulates every interleaving of a few operations on the smallest possible
// cluster, within the flags' bounds, and prints what it covered.
ExitCode run_exhaustive(const RunFlags& flags);

// Returns the range of --seeds, or else `count` seeds from `first`. Throws UsageError.
SeedRange seeds_of(const RunFlags& flags, std::uint64_t first, std::uint64_t count);

// Registers the flags of --search and --exhaustive. --seeds and --until-anomaly must be registered
// already, because --exhaustive excludes them.
void add_search_flags(CLI::App& run, RunFlags& flags);

}  // namespace faultrig
