// Runs a command in a deterministic VM: the same image, requests and emulator give the same
// results, byte for byte, however busy this machine is.
//
// A machine can be kept where it stops itself, and gone on with in as many ways as one likes: each
// in a second, and with its past for nothing. So a machine boots once for each image, and a cluster
// starts once for all runs that begin with a healthy one. What is kept is a shortcut: it is made
// again, bit for bit, when it is gone or damaged.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "live/machine/image.hpp"

namespace faultrig::live {

struct MachineParts {
  MachineKernel kernel;
  MachineImage image;
  int memory_mb = 1024;
  std::filesystem::path gate;
  std::filesystem::path cache;
};

// When the machine stops to be kept: the run's own time after its first answer.
using MachineMoment = std::chrono::nanoseconds;

// What is to run there; see guest_wire.hpp.
struct MachineRequest {
  std::uint64_t seed = 0;
  std::map<std::string, std::string> files;
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
  std::string results;
  bool preempts = false;
  std::chrono::seconds limit{3'600};  // of its own time
  MachineMoment moment = MachineMoment::max();
};

// What a run goes on with that was kept.
struct MachineBranch {
  std::uint64_t seed = 0;
  std::string plan;
  std::string repeat_with;
  MachineMoment moment = MachineMoment::max();
};

// A request and the futures after it, each from the moment that the one before names: what decides
// a run. Texts, so that a run can be stored and repeated whoever wrote them.
using RequestLog = std::vector<std::string>;
std::string text_of(const MachineRequest& request);
std::string text_of(const MachineBranch& future);
// What the run of that course does up to `moment`: the past of whatever begins there.
RequestLog request_log_until(RequestLog course, MachineMoment moment);

struct MachineWatch {
  std::function<void(std::string_view)> output, errors;  // what the command prints, as it comes
  std::function<std::string()> should_stop;              // "" to go on
};

struct MachineEnd {
  int exit_code = -1;   // of the command; -1: the machine did not come to its end
  std::string why;      // it did not
  std::string console;  // what its kernel said
};

// What a run depends on, by name and digest: the same words here and there mean the same results.
std::map<std::string, std::string> ingredients(const MachineParts& parts);

// The folder of the machine at the moment to which the course leads; of an empty one: once it has
// booted. Made unless it is there, by one thread of one process for all. Throws EnvironmentError
// when it does not come so far, or `should_stop` says why not to wait.
std::filesystem::path kept_machine(const MachineParts& parts, const RequestLog& course,
                                   const std::function<std::string()>& should_stop = {});

// The results come to `folder`, which exists; what had come when the machine was stopped, too.
MachineEnd run_machine(const MachineParts& parts, const RequestLog& course,
                       const std::filesystem::path& folder, const MachineWatch& watch);

// Detects damage to a saved VM in the cache, on which QEMU would fail or hang. A seal lists the
// size and modification time of the snapshot's files. Digests would cost a second for every run,
// since the memory has hundreds of megabytes. Cost: one stat for each file.

// Called when the snapshot is complete. Throws EnvironmentError.
void seal_snapshot(const std::filesystem::path& folder);
// False if the folder or its seal is missing, or if a file has changed or gone since it was sealed.
bool is_sealed_snapshot(const std::filesystem::path& folder);

}  // namespace faultrig::live
