// The context that every command needs to run in deterministic VMs: the machine for an experiment,
// and one run in it, from its plan to its folder.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "live/machine/machine.hpp"
#include "runner/experiment.hpp"

namespace faultrig {

// Kernel and image are made or found; `machines`: how many are to run at once. Throws
// EnvironmentError where they could not start, before anything is.
live::MachineParts machine_for(const Experiment& experiment, int machines);

struct MachineTask {
  const live::MachineParts& parts;
  const RunPlan& plan;  // complete
  std::string repeat_with;
  std::filesystem::path folder;  // exists; becomes the run folder
  bool tells_ladder = false;
  // The course of another run up to the moment at which this one leaves it. Empty: this run has
  // only its own past.
  live::RequestLog past = {};
  // For a run that is repeated: all that its machine was asked, word for word. Empty: by the above.
  live::RequestLog course = {};
};

// What the run does up to `moment`: the past of whatever begins there.
live::RequestLog past_until(live::MachineMoment moment, const live::MachineParts& parts,
                            const RunPlan& plan, const std::string& repeat_with);

struct MachineOutcome {
  live::MachineEnd end;
  std::string words;  // what the run printed: its summary, and the story of an anomaly
  std::string junit;
  live::RequestLog course;  // all that its machine was asked
};

// `errors` is told what the run says on its standard error, `should_stop` asked all the time. The
// folder also gets machine.json: what the run depends on, its course, and the digest of its
// history.
MachineOutcome carry_out(const MachineTask& task,
                         const std::function<void(std::string_view)>& errors,
                         const std::function<std::string()>& should_stop);

// Before many runs want to start from it. Throws EnvironmentError where no client is answered.
void keep_healthy_cluster(const live::MachineParts& parts, const RunPlan& plan,
                          const std::function<std::string()>& should_stop);

// How the run calls its folder in its files: it has another number with every run.
std::string folder_in_machine(const RunPlan& plan);
// What commands in its files say in place of that folder, which does not exist outside.
inline constexpr const char* own_folder_word = "THIS_FOLDER";

}  // namespace faultrig
