// A cgroup that limits the total memory of untrusted processes. When they exceed it, the kernel
// kills one of them and no other process.
//
// Groups are created only below an explicitly named parent, because a process that picks its own
// might escape the limits that it was given. Both cgroup v1 and v2 work.
#pragma once

#include <cstdint>
#include <filesystem>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class ControlGroup {
 public:
  // Creates a group below `above`, after removing those that dead processes of ours have left
  // there. Throws EnvironmentError if we may not create one or the kernel cannot limit its memory.
  ControlGroup(const std::filesystem::path& above, std::uint64_t memory_mb);
  // Kills all processes in the group.
  ~ControlGroup();
  ControlGroup(const ControlGroup&) = delete;
  ControlGroup& operator=(const ControlGroup&) = delete;

  // A process joins by writing 0 to the file cgroup.procs in it.
  const std::filesystem::path& folder() const { return folder_; }

 private:
  std::filesystem::path folder_;
  Descriptor lock_;  // shows other processes that the owner is alive
};

}  // namespace faultrig::live
