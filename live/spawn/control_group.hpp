// A cgroup for untrusted processes. However many they are, they have so much memory together; where
// it is spent, one of them ends, and nobody else's.
//
// Groups are made only below one that somebody named: a process that picks a place by itself may
// leave the limits that it was given. Both generations of control groups will do.
#pragma once

#include <cstdint>
#include <filesystem>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class ControlGroup {
 public:
  // Below `above`, where groups of ours whose process has died are removed first. Throws
  // EnvironmentError where we may make none or the kernel does not limit their memory.
  ControlGroup(const std::filesystem::path& above, std::uint64_t memory_mb);
  // Ends all that is in it.
  ~ControlGroup();
  ControlGroup(const ControlGroup&) = delete;
  ControlGroup& operator=(const ControlGroup&) = delete;

  // A process joins by writing 0 to the file cgroup.procs in it.
  const std::filesystem::path& folder() const { return folder_; }

 private:
  std::filesystem::path folder_;
  Descriptor lock_;  // by which others see that we live
};

}  // namespace faultrig::live
