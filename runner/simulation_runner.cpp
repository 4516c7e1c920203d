#include "runner/simulation_runner.hpp"

#include <chrono>

#include "harness/errors.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/stepped/lingering.hpp"
#include "live/stepped/program_pool.hpp"
#include "runner/bundled.hpp"
#include "runner/hints/hints.hpp"
#include "runner/memory_limit.hpp"
#include "runner/process_reuse.hpp"
#include "runner/resolve/phases.hpp"

namespace faultrig {
namespace {

bool runs_user_program(const ReadySimulation& simulation) {
  return !behind_stdio(simulation.manifest.command).empty();
}

// Only the first node of a user's program is watched for nondeterminism. If the same seed does not
// lead to the anomaly again, a node may depend on real time or on its own random numbers.
void doubt_what_does_not_repeat(const ReadySimulation& simulation, JudgedRun& run) {
  if (!runs_user_program(simulation) || run.judgement.validity != Validity::invalid ||
      !run.record.simulation) {
    return;
  }
  const live::RealTimeProbe lingering;
  const JudgedRun again = simulate(simulation, *run.record.plan.seed, {});
  if (again.record.simulation->digest == run.record.simulation->digest) return;
  downgrade_anomalies(
      "the same seed produced a different history: a node depends on a clock, random numbers or a "
      "thread that the simulator does not control",
      run.judgement);
}

class SimulationRunner final : public InProcessRunner {
 public:
  SimulationRunner(Experiment experiment, OutputOptions output)
      : InProcessRunner(std::move(experiment), std::move(output)) {
    assert_that(experiment_.simulation.has_value(), "a simulated experiment has a simulation");
    experiment_.simulation->plan.check_threads = 1;  // other runs have the other cores
  }

  // A run that needs too much memory then fails by itself, and no other program is killed for it.
  ExitCode host(const std::function<ExitCode()>& body) override {
    const MemoryLimit limit(available_memory() / 10 * 9);
    return body();
  }

 private:
  JudgedRun execute(const RunRequest& request, const RunFolder* folder,
                    const Cancellation& cancellation) override {
    SimulationExtras extras;
    extras.should_stop = [&] { return cancellation.reason(); };
    extras.on_trace = request.on_trace;
    extras.listener = request.listener;
    extras.chooser = request.chooser;
    const bool has_own_plan = request.plan || !experiment_.manifest.varied.empty();
    if (!has_own_plan && folder == nullptr) {
      return simulate_unstored(*experiment_.simulation, request.seed, extras);
    }
    ReadySimulation simulation = has_own_plan
                                     ? read_simulation(plan_for(request), experiment_.manifest)
                                     : *experiment_.simulation;
    simulation.plan.check_threads = folder == nullptr ? 1 : experiment_.plan.check_threads;
    if (folder == nullptr) return simulate_unstored(simulation, request.seed, extras);

    const live::NewProcessScope new_processes;
    CoverageRecorder notes;
    extras.folder = folder;
    extras.listener = &notes;
    const auto start = std::chrono::steady_clock::now();
    JudgedRun run = simulate(simulation, request.seed, extras);
    doubt_what_does_not_repeat(simulation, run);
    RunCosts& costs = run.record.costs.emplace();
    costs.operations = static_cast<std::int64_t>(run.history.operations().size());
    costs.judging = std::chrono::steady_clock::now() - start;
    run.record.repeat_with = repeat_command(request, folder->path());
    add_simulation_hints(run, experiment_.manifest, notes.take());
    return run;
  }

  JudgedRun simulate_unstored(const ReadySimulation& simulation, std::uint64_t seed,
                              const SimulationExtras& extras) {
    return runs_user_program(simulation) ? process_reuse_.simulate_checked(simulation, seed, extras)
                                         : simulate(simulation, seed, extras);
  }

  ProcessReuseControl process_reuse_;
};

}  // namespace

std::unique_ptr<Runner> make_simulation_runner(Experiment experiment, OutputOptions output) {
  return std::make_unique<SimulationRunner>(std::move(experiment), std::move(output));
}

ReadySimulation simulation_of(RunPlan plan) {
  Experiment experiment;
  experiment.manifest = find_target(plan.target);
  experiment.plan = std::move(plan);
  fill_in(experiment, PlanSource::file, 1);
  return read_simulation(experiment.plan, experiment.manifest);
}

Experiment experiment_of(ReadySimulation simulation) {
  Experiment experiment;
  experiment.plan = simulation.plan;
  experiment.manifest = simulation.manifest;
  experiment.workload = simulation.workload;
  experiment.faults = simulation.faults;
  experiment.simulation = std::move(simulation);
  return experiment;
}

}  // namespace faultrig
