// What makes a restart in fresh namespaces differ from one on a real host, where it can mislead.
//
// A new PID namespace would give each process the ID that its predecessor had, and a check of a PID
// file would find itself. A new /tmp loses whatever the node kept there.
#pragma once

#include <filesystem>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class RestartNotes {
 public:
  // Call this before the node's view of the files is set up. Does nothing if `changes` is empty.
  explicit RestartNotes(const std::filesystem::path& changes);

  // In the first process of a PID namespace: makes later processes get other IDs than after the
  // node's earlier starts, if the kernel allows that. It affects only this namespace.
  void skip_earlier_pids() const;
  // Before a kill: names a file of the node's private /tmp, /dev/shm or /run that looks like data,
  // if there is one, in `discarded_file_note` (harness/stored_files.hpp).
  void note_temporary_data() const;

 private:
  Descriptor node_folder_;
  long earlier_starts_ = 0;
};

}  // namespace faultrig::live
