// The challenges of Gossip Glomers by their names: what each one runs, and what it must reach.
//
// Source: the pages of the challenges.
#pragma once

#include <string>
#include <string_view>

#include "experiment/checked_run.hpp"
#include "harness/errors.hpp"

namespace faultrig {

struct Challenge {
  std::string_view name;
  std::string_view workload;
  int nodes = 1;
  int clients = 1;
  int seconds = 20;
  int rate = 10;
  std::string_view faults = "none";
  std::string_view availability = {};
  std::string_view promise = {};
  int latency_ms = 0;
  // Targets, each "below"; 0: none.
  double messages = 0;              // between servers, an operation
  int median_ms = 0, worst_ms = 0;  // until all see what was broadcast
};

// Throws UsageError, at that place, for an unknown one.
const Challenge& challenge_called(const std::string& name, const SourcePlace& place);

// Maelstrom sends nothing for ten seconds and then reads once. Polling until the nodes agree would
// refresh a node that reads stale data or gossips only when it gets a request. Does nothing
// without a challenge, or if the plan sets `quiet_ms`.
void wait_before_final_reads(RunPlan& plan);

// Messages and latencies against the targets. `run` has the verdicts of its workload already.
Verdict check_challenge(const JudgedRun& run, const Challenge& challenge);

}  // namespace faultrig
