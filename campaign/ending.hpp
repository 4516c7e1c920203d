// How every campaign ends, whatever its strategy and its backend: the limits of figures and the
// plan's expectation are checked, the reports are written, and one exit code is chosen.
#pragma once

#include <string>

#include "campaign/campaign.hpp"

namespace faultrig {

// Prints the anomalies and the unknown runs, each kind with its count.
void print_tally(const Tally& tally);

// The verdict to print. It includes the limits and the expectation, as the exit code does.
Validity final_validity(const Runner& runner, const Tally& tally);

// The first failure is kept as a run folder and reported under `failure_title`; the files of
// --junit and --html are then about that run. Without a failure they sum up all runs.
ExitCode end_campaign(Runner& runner, const Tally& tally, const std::string& failure_title);

}  // namespace faultrig
