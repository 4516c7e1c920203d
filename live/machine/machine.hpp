// Runs a command in a deterministic VM: the same image, requests and emulator give the same
// results, byte for byte, however busy the host is.
//
// When a VM pauses itself, it can be saved as a snapshot. Any number of branches can resume from
// there, each in a second and without repeating the past. So a VM boots once per image, and a
// cluster starts once for all runs that begin with a healthy one. Snapshots are only a cache: a
// missing or damaged one is recreated bit for bit.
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
#include "live/machine/kernel.hpp"

namespace faultrig::live {

struct VmConfig {
  GuestKernel kernel;
  VmImage image;
  int memory_mb = 1024;
  std::filesystem::path gate;   // the library that is preloaded into QEMU (gate.cpp)
  std::filesystem::path cache;  // the folder for images and snapshots
};

// When a VM pauses for a snapshot, in the run's own time since its first response; max() means
// never.
using SnapshotTime = std::chrono::nanoseconds;

// What a freshly booted VM should run. guest_wire.hpp describes the fields.
struct VmRequest {
  std::uint64_t seed = 0;
  std::map<std::string, std::string> files;
  std::vector<std::string> command;
  std::map<std::string, std::string> environment;
  std::string results;
  bool preempts = false;
  std::chrono::seconds limit{3'600};  // in guest time
  SnapshotTime moment = SnapshotTime::max();
};

// How a run continues after it is resumed from a snapshot.
struct VmBranchRequest {
  std::uint64_t seed = 0;
  std::string plan;
  std::string repeat_with;
  SnapshotTime moment = SnapshotTime::max();
};

// Everything that determines a run: a request followed by branches, each of which starts at the
// snapshot time of the entry before it. The entries are kept serialized, so that a stored run can
// be reproduced whichever program wrote them.
using RequestLog = std::vector<std::string>;
// Serializes the request as JSON, for the first entry of a RequestLog.
std::string text_of(const VmRequest& request);
// Serializes the branch as JSON, for a later entry of a RequestLog.
std::string text_of(const VmBranchRequest& future);
// Truncates the log so that it ends with a snapshot at `moment`, from which new branches can start.
RequestLog request_log_until(RequestLog course, SnapshotTime moment);

struct VmCallbacks {
  // receive the command's output as it arrives
  std::function<void(std::string_view)> output, errors;
  std::function<std::string()> should_stop;  // returns a reason to abort, or "" to continue
};

struct VmExit {
  int exit_code = -1;   // the command's; -1 if the VM did not finish
  std::string why;      // why the VM did not finish
  std::string console;  // the output of the guest's kernel
};

// Returns the names and digests of what a run depends on. Two hosts with equal maps get the same
// results.
std::map<std::string, std::string> vm_input_digests(const VmConfig& parts);

// Returns the folder of the snapshot at the end of the log `course`, or right after boot if the log
// is empty. A missing snapshot is created by one thread of one process while the others wait.
// Throws EnvironmentError if the VM does not get that far or `should_stop` returns a reason.
std::filesystem::path ensure_snapshot(const VmConfig& parts, const RequestLog& course,
                                      const std::function<std::string()>& should_stop = {});

// Runs the log `course` to its end, and unpacks the results into the existing `folder`. If the VM
// is aborted, the results that have arrived are kept.
VmExit run_vm(const VmConfig& parts, const RequestLog& course, const std::filesystem::path& folder,
              const VmCallbacks& watch);

// Records the size and modification time of a complete snapshot's files, to detect later damage on
// which QEMU would fail or hang. Digests would cost a second for every run, since the memory has
// hundreds of megabytes; this costs one stat for each file. Throws EnvironmentError.
void seal_snapshot(const std::filesystem::path& folder);
// Returns false if the folder or its seal is missing, or if a file has changed or gone since it was
// sealed.
bool is_sealed_snapshot(const std::filesystem::path& folder);

}  // namespace faultrig::live
