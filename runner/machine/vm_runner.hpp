// The runner of deterministic VMs. The same `faultrig run` executes inside the VM, and the files
// that it leaves there become the run folder here. One seed always gives the same bytes.
//
// A run that is not stored has a temporary folder for as long as its Trial exists. Keeping it moves
// that folder, so no run is made twice.
#pragma once

#include <filesystem>
#include <memory>

#include "runner/machine/vm_context.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Prepares the kernel and the image, and returns a runner that makes each run in a deterministic
// VM. If `runs_at_once` is positive, it also makes sure that there is a snapshot of a booted VM.
std::unique_ptr<Runner> make_vm_runner(Experiment experiment, OutputOptions output,
                                       int runs_at_once);
// Returns a runner for the plan of a stored run, with that run's VM configuration.
std::unique_ptr<Runner> make_vm_runner(const StoredRun& stored, OutputOptions output);

// Prints the output of a run in a VM, with the name of its folder on this host. With `is_quiet`,
// prints only the verdict.
void print_vm_output(const VmOutcome& outcome, const RunPlan& plan,
                     const std::filesystem::path& folder, bool is_quiet);

}  // namespace faultrig
