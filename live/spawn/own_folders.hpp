// The /etc, /var and /run of a node. It reads the machine's /etc and /var, and an overlay takes
// what it writes there into a folder of its own, which outlasts its kills. Its /run is empty at
// every start, as after a boot.
//
// Where the kernel refuses an overlay (before Linux 5.11, on another overlay, or without root
// above other mounts) that folder stays the machine's. Cost: three mounts a start.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig::live {

// In a node's folder: its NodeProgram::changes. Below are `etc`, `var` and, while it runs, `work`.
inline constexpr const char* node_changes = "changes";
inline constexpr const char* changes_in_work = "work";

// File systems that are mounted below /etc and /var, which an overlay would hide.
std::vector<std::string> mounts_below_own_folders();

// One /run for a node and the commands that run beside it, so that they find its control sockets.
// It lasts as long as this object. If the kernel refuses it, each program has a /run of its own.
class SharedRunFolder {
 public:
  explicit SharedRunFolder(const std::filesystem::path& changes);
  ~SharedRunFolder();
  SharedRunFolder(const SharedRunFolder&) = delete;
  SharedRunFolder& operator=(const SharedRunFolder&) = delete;

  static std::filesystem::path path_in(const std::filesystem::path& changes) {
    return changes / changes_in_work / ".run";
  }

 private:
  std::filesystem::path path_;
};

// Covers one of the three in the caller's mount namespace, as far as the kernel allows. Programs
// that share `changes` differ in `program`. `shared_run` is a descriptor of the SharedRunFolder, or
// -1.
void cover_own_folder(const std::filesystem::path& folder, const std::filesystem::path& changes,
                      const std::string& program, int shared_run);

}  // namespace faultrig::live
