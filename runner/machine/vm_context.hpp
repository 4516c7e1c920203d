// Prepares a deterministic VM for an experiment, and executes one run in it.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "live/machine/machine.hpp"
#include "runner/experiment.hpp"

namespace faultrig {

// Finds or builds the kernel and the image. `machines` is the number of VMs that will run at once.
// Throws EnvironmentError if they cannot start. Nothing has been launched at that point.
live::VmConfig prepare_vm(const Experiment& experiment, int machines);

// One run to execute in a VM.
struct VmTask {
  const live::VmConfig& parts;
  const RunPlan& plan;  // with all defaults filled in
  std::string repeat_with;
  std::filesystem::path folder;  // must exist; becomes the run folder
  bool prints_ladder = false;    // see OutputOptions::ladder
  // The request log of another run, up to the point at which this one branches off. Empty unless
  // this run is a branch.
  live::RequestLog past = {};
  // For a replay, the exact requests that the VM received. If empty, they are derived from the
  // fields above.
  live::RequestLog request_log = {};
};

// Returns the request log that runs the plan up to `moment`, for branches that start there.
live::RequestLog past_until(live::SnapshotTime moment, const live::VmConfig& parts,
                            const RunPlan& plan, const std::string& repeat_with);

struct VmOutcome {
  live::VmExit end;
  std::string output;  // what the run printed: its summary, and the explanation of an anomaly
  std::string junit;
  live::RequestLog request_log;  // all requests that the VM received
};

// Executes the run in a VM. `errors` receives its standard error. `should_stop` is polled, and ends
// the run by returning a reason. The folder also gets machine.json, with the run's dependencies,
// its request log and the digest of its history.
VmOutcome execute_in_vm(const VmTask& task, const std::function<void(std::string_view)>& errors,
                        const std::function<std::string()>& should_stop);

// Caches a snapshot of the running cluster before any fault, so that many runs can start from it.
// Throws EnvironmentError if no client gets a response.
void snapshot_healthy_cluster(const live::VmConfig& parts, const RunPlan& plan,
                              const std::function<std::string()>& should_stop);

// Returns the fixed name by which a run's files refer to its folder. The real name has a different
// number for each run.
std::string folder_in_vm(const RunPlan& plan);
// The placeholder for that folder in stored commands, since it does not exist outside the VM.
inline constexpr const char* own_folder_placeholder = "THIS_FOLDER";

}  // namespace faultrig
