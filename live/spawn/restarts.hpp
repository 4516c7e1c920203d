// Handles the misleading differences between a restart in fresh namespaces and one on a real host.
//
// A new PID namespace would give each process the ID that its predecessor had, and a check of a PID
// file would find itself. A new /tmp loses whatever the node kept there.
#pragma once

#include <chrono>
#include <filesystem>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class RestartNotes {
 public:
  // Counts one more start of the node, in a file below `changes`. Call this before the node's view
  // of the files is set up. Does nothing if `changes` is empty.
  explicit RestartNotes(const std::filesystem::path& changes);

  // Makes new processes get other PIDs than after the node's earlier starts, if the kernel allows
  // that. Call it in the first process of a PID namespace, which is the only one affected.
  void skip_earlier_pids() const;
  // Looks for a file that seems to be data in the node's private /tmp, /dev/shm or /run, and writes
  // its name to `discarded_file_note` (harness/stored_files.hpp). Call it before the node ends.
  void note_temporary_data() const;

 private:
  Descriptor node_folder_;
  long earlier_starts_ = 0;
  std::chrono::system_clock::time_point started_ = std::chrono::system_clock::now();
};

}  // namespace faultrig::live
