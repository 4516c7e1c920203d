// The kernel of a machine: Debian's for virtual machines, unpacked into the cache and never
// installed. Once there is one it stays, so that a run repeats after Debian has a newer one.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig::live {

struct MachineKernel {
  std::string package;            // "linux-image-6.1.0-59-cloud-amd64"
  std::filesystem::path image;    // boot/vmlinuz-...
  std::filesystem::path modules;  // [usr/]lib/modules/VERSION
};

// Below `packages`, the newest by its name, or the one named. Empty `package`: there is none.
MachineKernel find_kernel(const std::filesystem::path& packages, const std::string& name = "");

struct KernelModule {
  std::string name;   // "tun.ko"
  std::string bytes;  // decompressed
};

// The named modules, each after those that it needs. Those built into the kernel are left out.
// Throws EnvironmentError for one that the kernel does not have.
std::vector<KernelModule> modules_in_order(const MachineKernel& kernel,
                                           const std::vector<std::string>& names);

}  // namespace faultrig::live
