// The Gossip Glomers challenges: the test that each one runs, and its performance targets.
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
  std::string_view promise = {};  // the consistency model to check; may be empty
  int latency_ms = 0;
  // The measured values must be below these targets. 0 means that there is none.
  double messages = 0;              // messages between servers per operation
  int median_ms = 0, worst_ms = 0;  // the time until a broadcast is visible on all nodes
};

// Returns the challenge of this name. Throws UsageError, located at `place`, if there is none.
const Challenge& challenge_named(const std::string& name, const SourcePlace& place);

// Makes the plan wait ten seconds without requests and then read once, as Maelstrom does. Polling
// until the nodes agree would refresh a node that reads stale data or gossips only when it gets a
// request. Does nothing without a challenge, or if the plan sets `quiet_ms`.
void wait_before_final_reads(RunPlan& plan);

// Checks the message count and the latencies against the challenge's targets. `run` must already
// have the verdicts of its workload.
Verdict check_challenge(const JudgedRun& run, const Challenge& challenge);

}  // namespace faultrig
