// Backend `machine`: the whole of `faultrig run` in one deterministic VM. Outside it has no
// cluster; inside it is backend `local`, so plans mean there what they mean here.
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

// The memory of a machine with a small image.
inline constexpr int default_machine_mb = 1024;

// What a plan says in its table [machine].
struct MachineOptions {
  int memory_mb = 0;  // 0: by the size of the image
  // This computer's time after which a run is given up. 0: it follows from the length of the run.
  std::chrono::seconds budget{};
  // From a cluster that has answered already, which is the same for all seeds.
  bool starts_healthy = false;
  // Programs are held up at moments that the seed decides, so that rare orders of threads come up.
  bool preempts = false;
  // The seed from branch_ms on, for a run that equals another one up to there.
  std::uint64_t branch_seed = 0;
};

// Throws UsageError.
MachineOptions machine_options(const RunPlan& plan);

std::string machine_cannot(Capability capability);

// QEMU, the gate, and what the kernel comes from.
std::vector<Probe> probe_machine_backend(const std::filesystem::path& programs);

// Throws EnvironmentError, with what to do, where a machine could not start: no QEMU or one of
// another kind, too little memory or too little room below `cache`.
void expect_room_for_machine(int memory_mb, int machines, const std::filesystem::path& cache);

// A sentence for a QEMU that may do but was never tried; empty for the usual one.
std::string doubt_about_emulator();

// One a core, and no more than there is memory for.
unsigned machines_at_once(int memory_mb);

// Where this process runs inside a machine: the command that repeats the run from outside.
std::optional<std::string> repeated_from_outside();

// The library that QEMU is started with.
std::filesystem::path gate_library(const std::filesystem::path& programs);

}  // namespace faultrig::live
