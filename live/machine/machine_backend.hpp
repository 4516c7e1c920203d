// Backend `vm`: runs all of `faultrig run` in one deterministic VM. There is no cluster on the
// host. The guest uses backend `local`, so a plan means the same on both backends.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/plan/plan.hpp"
#include "live/probes.hpp"

namespace faultrig::live {

// The memory of a VM with a small image.
inline constexpr int default_vm_memory_mb = 1024;

// The plan's table [vm].
struct VmOptions {
  int memory_mb = 0;  // if 0, it is derived from the size of the image
  // The real time after which a run is aborted. If 0, it is derived from the length of the run.
  std::chrono::seconds budget{};
  // Starts from a snapshot, shared by all seeds, of a cluster that has already responded.
  bool starts_healthy = false;
  // Preempts threads at points that the seed determines, to produce rare interleavings.
  bool preempts = false;
  // The seed from branch_ms on, for a run that equals another one up to there.
  std::uint64_t branch_seed = 0;
};

// Reads the plan's table [vm]. Throws UsageError.
VmOptions machine_options(const RunPlan& plan);

// Inside the VM, returns why the capability is unsupported, as `local_cannot` does. On the host it
// always returns an empty string.
std::string machine_cannot(Capability capability);

// Checks that this host has QEMU, the gate library and a source for the kernel.
std::vector<Probe> probe_machine_backend(const std::filesystem::path& programs);

// Throws EnvironmentError with a remedy if that many VMs could not start: QEMU is missing or
// unsuitable, or there is too little memory or too little disk space below `cache`.
void require_vm_resources(int memory_mb, int machines, const std::filesystem::path& cache);

// Returns a warning if the installed QEMU may work but is untested, and otherwise an empty string.
std::string untested_emulator_warning();

// Returns how many VMs to run in parallel: one per core, as far as memory allows.
unsigned max_parallel_vms(int memory_mb);

// Returns the command that reproduces this run from the host, or nothing if this process is not in
// a VM.
std::optional<std::string> repeated_from_outside();

// Returns the path of the library that is preloaded into QEMU.
std::filesystem::path gate_library(const std::filesystem::path& programs);

}  // namespace faultrig::live
