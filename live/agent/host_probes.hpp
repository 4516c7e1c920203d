// Finds out which faults a host supports, by trying them in ways that leave nothing behind. The
// kernel's part is defined in own_kernel.cpp.
//
// Each `..._obstacle` function returns why a feature is unsupported, or an empty string if it
// works.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "live/spawn/server.hpp"

namespace faultrig::live {

// Runs a test program in its own namespaces. `clock` is as in NodeProgram. Throws EnvironmentError.
void run_probe_program(SpawnServer& server, int clock = -1);

// Tests whether a program can be given a per-node clock. Returns why not, or an empty string if it
// works.
std::string node_clock_obstacle(SpawnServer& server);
// Tests whether a node can be given its own uptime. Returns why not, or an empty string if it
// works.
std::string boot_time_obstacle();
// Checks that we may adjust the kernel's wall clock, by setting its rate to the current value.
// Returns why not, or an empty string if it works.
std::string kernel_clock_obstacle();

// The evidence of whether a host has its kernel to itself. Only then may we set the clock of a
// disposable host or reset it.
//
// Programs on one kernel share a boot id, so we compare it with those of the control process and
// the run's other hosts. A container may be shown a different boot id, so the agent must also be in
// the kernel's initial PID namespace and see the same files as PID 1.
// Source: proc(5), namespaces(7), linux/proc_ns.h.
struct KernelFacts {
  std::string boot;                 // the boot id; empty if unknown
  bool is_first_namespace = false;  // we are in the initial PID namespace and see PID 1's files
  bool is_root = false;             // we are root on the host, not just in a user namespace
};
KernelFacts kernel_facts();

// Returns why the kernel may be shared with another host, or an empty string if it is not. `others`
// are the boot ids of the control host and the run's other hosts.
std::string shared_kernel(const KernelFacts& facts, const std::vector<std::string>& others);

// Checks that the host may be reset, and that data synced below `folder` would survive. Returns the
// obstacle, or an empty string if there is none.
std::string reset_obstacle(const KernelFacts& facts, const std::vector<std::string>& others,
                           bool is_disposable, const std::filesystem::path& folder);
// Reboots the host as a power failure would, with sysrq(4) `b` or reboot(2), neither of which syncs
// the disks. Call it only if `reset_obstacle` found nothing. Throws EnvironmentError.
[[noreturn]] void reset_kernel();

}  // namespace faultrig::live
