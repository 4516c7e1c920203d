// The FUSE file system of one node. It passes operations through to a backing folder, and can lose
// what has not been synced.
#pragma once

#include <string>
#include <vector>

#include "live/disk/disk_state.hpp"

struct fuse_session;

namespace faultrig::live {

class MountedDisk {
 public:
  // Mounts the disk over `place`. `state` must outlive this. With `is_for_all`, other users can
  // access it too. The process's working directory must be /proc/self/fd, and its umask 0. Throws
  // EnvironmentError.
  MountedDisk(DiskState& state, const std::string& place, bool is_for_all);
  MountedDisk(const MountedDisk&) = delete;
  MountedDisk& operator=(const MountedDisk&) = delete;

  void serve();  // handles requests until the process exits
  // Invalidates the kernel's caches of all files and of the `changed` directory entries. Call it
  // after changing the backing folder directly.
  void invalidate_caches(const std::vector<UndoLog::Entry>& changed = {});
  void unmount();  // unmounts lazily: files that are open are still served

 private:
  DiskState& state_;
  std::string place_;
  ::fuse_session* session_ = nullptr;  // ends with the process
};

}  // namespace faultrig::live
