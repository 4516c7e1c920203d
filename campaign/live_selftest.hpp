// The selftest on a live backend: each planted bug's live plan must show it within a minute in most
// tries, and must find nothing without the bug.
//
// A try is what `faultrig run SYSTEM --bug NAME` does: up to the plan's attempts, one after the
// other. Tries and control runs execute in parallel, each in its own process.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>

#include "campaign/selftest.hpp"
#include "runner/experiment.hpp"

namespace faultrig {

inline constexpr std::uint64_t live_tries = 3, live_control_runs = 5;
inline constexpr std::chrono::seconds live_try_time{60};

// Tests one bug. `planted` is the experiment with the bug enabled. Invalid control runs are kept in
// `folder`. In the result, `tried` and `found` count tries, and `median_seeds` is the median number
// of attempts that they took.
SelftestRow live_selftest(const PlantedBug& bug, Experiment planted,
                          const std::filesystem::path& folder, const SelftestOptions& options);

}  // namespace faultrig
