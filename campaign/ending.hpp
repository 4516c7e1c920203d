// Ends a campaign, whatever its strategy and backend: checks the limits on metrics and the plan's
// expected verdict, writes the reports, and chooses the exit code.
#pragma once

#include <string>

#include "campaign/campaign.hpp"

namespace faultrig {

// Prints the anomalies and the unknown runs, each kind with its count.
void print_tally(const Tally& tally);

// Returns the verdict to print. Like the exit code, it accounts for limits and the expected
// verdict.
Validity final_validity(const Runner& runner, const Tally& tally);

// Writes the final reports and returns the exit code. The first failure is stored as a run folder
// and printed under `failure_title`, and the --junit and --html files describe that run. Without a
// failure they summarize all runs.
ExitCode end_campaign(Runner& runner, const Tally& tally, const std::string& failure_title);

}  // namespace faultrig
