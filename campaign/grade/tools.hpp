// What grading takes from the program and the machine around it. The command line lends it, since
// campaigns start no node, have no clock and know no flags.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "campaign/grade/patience.hpp"
#include "campaign/machine_clock.hpp"
#include "experiment/simulated_run.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

struct GradingTools {
  std::filesystem::path programs;  // the folder of faultrig's programs
  std::filesystem::path shared;    // what travels with them: labs, kits and targets
  // By name or path. Throws UsageError with the nearest name.
  std::function<TargetManifest(const std::string& target)> find_target;
  // What a plan leaves open is filled in, as `faultrig run` does it. Throws UsageError.
  std::function<ReadySimulation(RunPlan plan)> simulation_of;
  MachineClock clock;
  std::function<ProgramTime()> time_of_programs;  // of all processes below this one
  std::function<void()> end_programs;             // the same ones
  std::function<std::string()> secret;            // a new word that nobody can guess
  // For work with threads. A copy of the folder whose place and times depend on the name alone.
  std::function<std::filesystem::path(const std::filesystem::path& folder, const std::string& name)>
      keep_for_machines;
  std::function<JudgedRun(const std::filesystem::path& run_folder)> stored_run;
  std::function<std::string()> machines_lack;  // why none can start here; empty when one can
};

}  // namespace faultrig
