// `faultrig replay RUN` for a run in a virtual machine: the same seed in the same machine, and
// whether every file came out as it is stored.
#pragma once

#include <filesystem>
#include <string>

#include "live/machine/machine.hpp"
#include "runner/run_reports.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {

// Whether the run's backend repeats by a machine of its own.
bool was_in_machine(const StoredRun& run);

// The machine of a stored run: kernel and image are those that it names, where they are still here
// or can be fetched.
live::MachineParts machine_of(const StoredRun& stored);
// The past of a run that goes on from a moment of another one. Empty for other runs.
live::RequestLog past_in_machine(const std::filesystem::path& run);
// All that its machine was asked. Throws UsageError where that is not known.
live::RequestLog request_log_in_vm(const StoredRun& stored, const live::MachineParts& parts);

// What the run depended on and `parts` have otherwise, a line for each; empty when it will repeat.
std::string other_ingredients(const StoredRun& stored, const live::MachineParts& parts);
inline constexpr const char* way_to_same_machine =
    "run `faultrig bundle RUN` where the run was made to get its image and kernel; "
    "snapshot.debian.org has every version of QEMU";

// Kernel and image are those that the run names, where they are still here or can be fetched or
// made again. Where they cannot, the run goes on with today's, and a difference is told with its
// cause.
ExitCode replay_in_machine(const StoredRun& stored, bool compare, const OutputOptions& output);

}  // namespace faultrig
