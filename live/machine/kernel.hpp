// The kernel of a VM: Debian's cloud kernel, which is unpacked into the cache and never installed.
// A cached kernel is kept, so that runs stay reproducible when Debian releases a newer one.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig::live {

struct GuestKernel {
  std::string package;            // "linux-image-6.1.0-59-cloud-amd64"
  std::filesystem::path image;    // boot/vmlinuz-...
  std::filesystem::path modules;  // [usr/]lib/modules/VERSION
};

// Returns the kernel `name` below `packages`, or by default the one whose name shows it to be the
// newest. The result's `package` is empty if there is none.
GuestKernel find_kernel(const std::filesystem::path& packages, const std::string& name = "");

struct KernelModule {
  std::string name;   // "tun.ko"
  std::string bytes;  // decompressed
};

// The named modules, each after those that it needs. Those built into the kernel are left out.
// Throws EnvironmentError for one that the kernel does not have.
std::vector<KernelModule> modules_in_order(const GuestKernel& kernel,
                                           const std::vector<std::string>& names);

}  // namespace faultrig::live
