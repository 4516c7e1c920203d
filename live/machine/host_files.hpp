// What a VM needs from this host: a kernel, and the files of its programs.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig::live {

// Which files of this machine a program needs when it is taken elsewhere.
//
// A program that Debian's package manager knows takes along its package and the packages that it
// depends on, without their documentation: an interpreter is nothing without its modules. Any other
// program takes the shared libraries that the loader finds for it, and a script its interpreter.
//
// Cost: 0.3 s for the first question, most of it dpkg's.

// What a program says on its standard output. `command[0]` is looked for along PATH. Throws
// EnvironmentError when there is none; its exit code is not looked at.
std::string said_by(const std::vector<std::string>& command);

// Whether it is a file of a package that nobody reads where the package only runs.
bool is_documentation(std::string_view path);

class HostFiles {
 public:
  // Throws EnvironmentError where there is no dpkg.
  HostFiles();

  // With all that they depend on; those that are not installed are passed over.
  void need_packages(const std::vector<std::string>& names);
  // What they need beside themselves.
  void need_programs(const std::vector<std::filesystem::path>& files);
  // The shared libraries alone, of programs below `root` that bring some of their own.
  void need_libraries(const std::vector<std::filesystem::path>& files,
                      const std::filesystem::path& root = "");
  // These shared libraries, and those that they need.
  void need_loaded_libraries(const std::vector<std::filesystem::path>& libraries);

  // Absolute paths of all that was needed so far; links and folders among them.
  const std::set<std::filesystem::path>& files() const { return files_; }
  // Those of them that the dynamic loader loads.
  const std::set<std::filesystem::path>& libraries() const { return libraries_; }

 private:
  void need_package(const std::string& name);

  std::map<std::string, std::vector<std::string>> dependencies_;  // of installed packages
  std::map<std::string, std::string> providers_;                  // of names that are no packages
  std::set<std::string> packages_;
  std::set<std::filesystem::path> files_, libraries_;
};

// The kernel of a machine: Debian's for virtual machines, unpacked into the cache and never
// installed. Once there is one it stays, so that a run repeats after Debian has a newer one.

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
