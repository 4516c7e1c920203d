// Simulates and checks one run. `faultrig run --backend sim` does this once, and a campaign
// thousands of times.
//
// The result depends only on the plan and the seed, and no file is written without a run folder.
// Several threads may simulate at once, even from the same ReadySimulation.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "experiment/checked_run.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/message_log.hpp"
#include "harness/run/run.hpp"
#include "harness/sim/run_listener.hpp"
#include "harness/sim/settings.hpp"
#include "harness/sim/trace_digest.hpp"
#include "harness/store.hpp"
#include "nemesis/choice.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

namespace sim {
class Chooser;  // harness/sim/order.hpp
}

// Optional ways to store, observe or steer a simulation. Every pointer and function may be null.
struct SimulationExtras {
  const RunFolder* folder = nullptr;  // gets the same files as in a live run, and the nodes' traces
  std::function<Stop()> should_stop = {};           // is polled, and may interrupt the run
  sim::RunTrace* recording = nullptr;               // records every step and random draw
  std::function<void(const Event&)> on_event = {};  // receives the events of the history
  // Receives every trace event, as a live node would write it. This roughly doubles the run's cost.
  std::function<void(const TraceEvent&)> on_trace = {};
  std::function<void(const RunProgress&)> on_progress = {};
  sim::RunListener* listener = nullptr;  // is told of the nodes' messages, events and restarts
  sim::Chooser* chooser = nullptr;       // picks each step, in place of the plan's fixed order
  // Stops at the first anomaly or violated invariant, for callers that only need to know whether
  // the run fails.
  bool ends_when_broken = false;
};

// A plan that has been parsed and validated for simulation, and can be run with any seed.
struct ReadySimulation {
  RunPlan plan;
  TargetManifest manifest;
  sim::SeededSettings settings;
  FaultChoice faults;
  WorkloadMaker workload;
};

// Prepares a plan whose faults and workload are already parsed. Throws UsageError, with a location,
// if the plan asks for something that a simulation cannot do.
ReadySimulation ready_simulation(const RunPlan& plan, const TargetManifest& manifest,
                                 FaultChoice faults, WorkloadMaker workload);
// Like `ready_simulation`, but parses the faults and the workload too.
ReadySimulation read_simulation(const RunPlan& plan, const TargetManifest& manifest);
// Simulates one run with this seed, and checks it.
JudgedRun simulate(const ReadySimulation& ready, std::uint64_t seed,
                   const SimulationExtras& extras = {});
// Throws UsageError where `simulate` would, without running anything.
void check_simulable(const ReadySimulation& ready);

// Validates the plan, simulates one run with the plan's own seed, and checks it.
JudgedRun simulate(const RunPlan& plan, const TargetManifest& manifest,
                   const SimulationExtras& extras = {});
// Throws UsageError if the plan cannot be simulated with its own seed. It runs nothing.
void check_simulable(const RunPlan& plan, const TargetManifest& manifest);

// Simulates a finished run again from its seed, and returns its messages up to `until`. Returns
// nothing if the digest differs, as it does for a run that was cut short. Cost: one run.
std::optional<MessageLog> messages_again(const ReadySimulation& ready, const RunRecord& record,
                                         Time until);

}  // namespace faultrig
