// Gives a node its own /etc, /var and /run. The first two are overlays on the host's: the node's
// writes go to a folder of its own, which survives kills. Its /run is empty at every start, as
// after a boot.
//
// If the kernel refuses an overlay (before Linux 5.11, on another overlay, or without root above
// other mounts), the node sees the host's folder. Cost: three mounts for each start.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig::live {

// The name of NodeProgram::changes in a node's folder. It contains `etc`, `var` and, while the node
// runs, `work`.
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

// Mounts the node's version of `folder` (/etc, /var or /run) in the caller's mount namespace, as
// far as the kernel allows. Programs that share `changes` must have different `program` names.
// `shared_run` is a descriptor of the SharedRunFolder, or -1.
void cover_own_folder(const std::filesystem::path& folder, const std::filesystem::path& changes,
                      const std::string& program, int shared_run);

}  // namespace faultrig::live
