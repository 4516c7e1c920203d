// One simulated run, from a complete plan to its judgement: what `faultrig run --backend sim` does
// once and a campaign some thousand times.
//
// A function of the plan and the seed and of nothing else; no file unless a run folder is given.
// Runs may go on in several threads at once, also those of one ReadySimulation.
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

struct SimulationExtras {
  const RunFolder* folder = nullptr;  // what a live run stores, and the nodes' traces
  std::function<Stop()> should_stop = {};
  sim::RunTrace* recording = nullptr;               // every step and draw
  std::function<void(const Event&)> on_event = {};  // of the history; may be empty
  // Every trace line, as a live node would write it; may be empty. Costs about as much as the rest.
  std::function<void(const TraceEvent&)> on_trace = {};
  std::function<void(const RunProgress&)> on_progress = {};
  sim::RunListener* listener = nullptr;  // hears what nodes do; borrowed
  sim::Chooser* chooser = nullptr;       // in place of the steps of the plan's order; borrowed
  // As --stop-on-anomaly, and also at a broken invariant: for whoever asks only whether it fails.
  bool ends_when_broken = false;
};

// A plan with all that it says of a simulation understood, whatever the seed.
struct ReadySimulation {
  RunPlan plan;
  TargetManifest manifest;
  sim::SeededSettings settings;
  FaultChoice faults;
  WorkloadMaker workload;
};

// Readies a plan whose faults and workload are understood already. Throws UsageError, with its
// place, for what the plan asks and a simulation cannot do.
ReadySimulation ready_simulation(const RunPlan& plan, const TargetManifest& manifest,
                                 FaultChoice faults, WorkloadMaker workload);
ReadySimulation read_simulation(const RunPlan& plan, const TargetManifest& manifest);
JudgedRun simulate(const ReadySimulation& ready, std::uint64_t seed,
                   const SimulationExtras& extras = {});
// Throws UsageError where `simulate` would, without running anything.
void check_simulable(const ReadySimulation& ready);

// For a plan that is run with its own seed only.
JudgedRun simulate(const RunPlan& plan, const TargetManifest& manifest,
                   const SimulationExtras& extras = {});
void check_simulable(const RunPlan& plan, const TargetManifest& manifest);

// What was said in a simulated run that has ended: the run is made again from its seed, with
// somebody who takes notes.

// Up to `until`. Nothing when the run does not come out the same, as one that was cut short. Costs
// a run.
std::optional<MessageLog> messages_again(const ReadySimulation& ready, const RunRecord& record,
                                         Time until);

}  // namespace faultrig
