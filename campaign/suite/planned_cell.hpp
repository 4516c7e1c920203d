// A cell of a suite that is ready to run, and `faultrig run` as the command line calls it for one.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "campaign/exit_code.hpp"
#include "campaign/suite/cell.hpp"
#include "experiment/simulated_run.hpp"

namespace faultrig {

struct PlannedCell {
  Cell cell;
  std::uint64_t seed = 0;             // with which it is run
  std::string backend;                // as resolved
  std::chrono::milliseconds usual{};  // what a run takes at least; 0 for a simulation
  // The simulation of its combination, whatever the seed, where this process can carry it out. It
  // is judged by one thread, since other cells have the other cores.
  std::shared_ptr<const ReadySimulation> simulation;
};

// Only the command line knows the flags of a cell, so it makes these.
struct RunCommand {
  std::string program;  // the path of faultrig, which results call by its name
  // The program and its arguments. It makes its run folder below `runs`.
  std::function<std::vector<std::string>(const PlannedCell&, const std::filesystem::path& runs)>
      to_start;
  // The same within this process.
  std::function<ExitCode(const PlannedCell&, const std::filesystem::path& runs)> carry_out;
  // A simulated run that also tells, as hashes, the kinds of behaviour that it has shown.
  std::function<JudgedRun(const ReadySimulation&, std::uint64_t seed, std::vector<std::uint32_t>&)>
      simulate_and_listen;
  // What a person types to repeat the run of this plan.
  std::function<std::string(const PlannedCell&, const RunPlan&)> to_repeat;
  // Does what a process is for. An exception becomes a message, and its exit code.
  std::function<int(const std::function<ExitCode()>& body)> as_program;
};

}  // namespace faultrig
