// The initial file system of a VM: everything that runs in it, as one archive that the kernel
// unpacks into memory. It is named by its content, so equal images share one file. Building it
// needs no privileges.
//
// Debian's programs keep their paths and timestamps. faultrig and the target's packages go to the
// fixed paths in guest_wire.hpp, so that their paths on the host never appear in a run.
//
// Cost: a second for 100 MB. While nothing has changed, the image is only read to check its digest.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "live/machine/host_files.hpp"
#include "live/machine/kernel.hpp"

namespace faultrig::live {

// What goes into an image.
struct VmImageContents {
  GuestKernel kernel;
  std::filesystem::path programs;  // the folder of faultrig's own programs
  std::filesystem::path targets;   // manifests and plans
  std::filesystem::path packages;  // the target's unpacked packages; may be empty
  // The programs and other files that the target's commands name, and folders to include entirely.
  std::vector<std::filesystem::path> files;
  std::vector<std::filesystem::path> folders;
};

struct VmImage {
  std::filesystem::path file;
  std::string digest;  // SHA-256
  std::uint64_t bytes = 0;
};

// Lists the files of a folder that go into an image: all except run folders, .git and __pycache__.
// These change while the programs stay the same, and each new image costs a boot.
std::vector<std::filesystem::path> files_for_image(const std::filesystem::path& folder);

// Returns the path in the cache for the image with this digest, which need not exist.
std::filesystem::path image_file(const std::filesystem::path& cache, const std::string& digest);

// Returns the path in the cache for a kernel that was imported with a run from another host.
std::filesystem::path kernel_file(const std::filesystem::path& cache, const std::string& digest);

// Whether the cached file exists and has that SHA-256 digest. A damaged one is removed, with a note
// on standard error.
bool is_intact(const std::filesystem::path& file, const std::string& digest);

// Builds the image below `cache`, unless an intact copy is there. Throws EnvironmentError if the
// disk is full or a part is missing.
VmImage make_image(const VmImageContents& parts, const std::filesystem::path& cache);

}  // namespace faultrig::live
