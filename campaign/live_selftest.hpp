// The selftest on a live backend: each planted bug's live plan must show it within a minute in most
// tries, and must find nothing without the bug.
//
// A try is what `faultrig run SYSTEM --bug NAME` does: up to the plan's attempts, one after the
// other. Tries and control runs go side by side, each in a process of its own.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>

#include "campaign/selftest.hpp"
#include "runner/experiment.hpp"

namespace faultrig {

inline constexpr std::uint64_t live_tries = 3, live_control_runs = 5;
inline constexpr std::chrono::seconds live_try_time{60};

// `planted` has the bug and its attempts. Invalid control runs are kept in `folder`. In the row,
// `tried` and `found` count tries, and `median_seeds` is the median of the attempts that they took.
SelftestRow live_selftest(const PlantedBug& bug, Experiment planted,
                          const std::filesystem::path& folder, const SelftestOptions& options);

}  // namespace faultrig
