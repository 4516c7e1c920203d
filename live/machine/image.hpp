// The initial file system of a VM: everything that runs in it, as one archive that the kernel
// unpacks into memory. It is named by its content, so equal images are one file, and no rights are
// needed to make it.
//
// Programs of Debian keep their place and their times; faultrig and the packages of targets lie
// where guest_wire.hpp says, whatever their place outside, so that no run shows it.
//
// Cost: a second for 100 MB. While nothing has changed, the image is only read to check its digest.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "live/machine/host_files.hpp"

namespace faultrig::live {

struct ImageParts {
  MachineKernel kernel;
  std::filesystem::path programs;  // the folder of faultrig's own
  std::filesystem::path targets;   // manifests and plans
  std::filesystem::path packages;  // unpacked, of the target; may be empty
  // Programs and other files that the target's commands name, and the folders that go along whole.
  std::vector<std::filesystem::path> files;
  std::vector<std::filesystem::path> folders;
};

struct MachineImage {
  std::filesystem::path file;
  std::string digest;  // SHA-256
  std::uint64_t bytes = 0;
};

// What goes along of a folder: all but the runs in it, .git and __pycache__. These change while the
// programs stay, and every other image has to boot.
std::vector<std::filesystem::path> files_below(const std::filesystem::path& folder);

// Where an image of that digest lies when it is there.
std::filesystem::path image_file(const std::filesystem::path& cache, const std::string& digest);

// Where a kernel lies that came from elsewhere, with a run that needs it.
std::filesystem::path kernel_file(const std::filesystem::path& cache, const std::string& digest);

// Whether the cached file exists and has that SHA-256 digest. A damaged one is removed, with a note
// on standard error.
bool is_intact(const std::filesystem::path& file, const std::string& digest);

// Made below `cache` unless it is there and intact. Throws EnvironmentError: no room, or a part
// that is missing.
MachineImage make_image(const ImageParts& parts, const std::filesystem::path& cache);

}  // namespace faultrig::live
