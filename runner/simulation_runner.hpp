// The runner of simulations. A run touches nothing outside this process unless it is stored.
#pragma once

#include <memory>

#include "runner/runner.hpp"

namespace faultrig {

// Returns a runner that simulates the experiment in this process. Requires `experiment.simulation`.
std::unique_ptr<Runner> make_simulation_runner(Experiment experiment, OutputOptions output = {});

// A simulation of a plan file, with the defaults that `faultrig run` would give it. The target's
// programs are not started. Throws UsageError.
ReadySimulation simulation_of(RunPlan plan);

// Wraps a prepared simulation in an Experiment, whose `command` is empty.
Experiment experiment_of(ReadySimulation simulation);

}  // namespace faultrig
