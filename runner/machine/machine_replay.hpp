// `faultrig replay RUN` for a run in a VM. It runs the same seed in the same VM, and compares every
// file with the stored one.
#pragma once

#include <filesystem>
#include <string>

#include "live/machine/machine.hpp"
#include "runner/run_reports.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {

// Returns whether the run was made in a deterministic VM.
bool was_in_machine(const StoredRun& run);

// Returns the VM configuration for a stored run, with the kernel and the image that it names if
// they are still cached or can be fetched.
live::VmConfig stored_vm_config(const StoredRun& stored);
// Returns the request log up to the point at which this run branched off another one. It is empty
// if the run is not a branch.
live::RequestLog branch_prefix_of(const std::filesystem::path& run);
// Returns all requests that the run's VM received. Throws UsageError if they are not known.
live::RequestLog request_log_in_vm(const StoredRun& stored, const live::VmConfig& parts);

// Returns a line for each dependency of the stored run that differs in `parts`, or "" if the run
// will be reproduced.
std::string changed_vm_dependencies(const StoredRun& stored, const live::VmConfig& parts);
// Advice on how to get the VM that a run was made in.
inline constexpr const char* same_vm_advice =
    "run `faultrig bundle RUN` where the run was made to get its image and kernel; "
    "snapshot.debian.org has every version of QEMU";

// Replays the run with the kernel and the image that it names. If those cannot be found, fetched or
// rebuilt, it uses the current ones, and reports that as the cause of any difference. With
// `compare`, it replays twice and compares the replays with each other instead.
ExitCode replay_in_machine(const StoredRun& stored, bool compare, const OutputOptions& output);

}  // namespace faultrig
