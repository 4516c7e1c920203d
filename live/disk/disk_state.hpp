// What a node's disk holds, which faults are active on it, and what it has counted.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>

#include "live/disk/backing_folder.hpp"
#include "live/disk/call_gate.hpp"
#include "live/disk/inodes.hpp"
#include "live/disk/sync_detector.hpp"
#include "live/disk/undo_log.hpp"

namespace faultrig::live {

// The space that fallocate(2) has reserved. Thread-safe.
class Reservations {
 public:
  // Records that the file has space reserved up to the offset `end`. It allocates nothing itself.
  void reserve(int file, off_t end);
  // Forgets the space that was reserved for the file.
  void release(int file);
  // Whether the file needs more space in order to reach to `end`.
  bool needs_space(int file, off_t end);
  // Space within a file stays a hole here. These keep count of it, so that `st_blocks` includes it.
  // A negative length frees space.
  void allocate(int file, off_t length);
  void add_blocks(struct stat& about);

 private:
  std::mutex mutex_;
  std::map<ino_t, off_t> ends_, allocated_;
};

struct DiskState {
  SyncDetector& detector;
  Inodes inodes;
  int descriptors = -1;  // /proc/self/fd
  int proc = -1;         // /proc
  Inodes::Id detector_file = inodes.add_hidden(SyncDetector::file_name, SyncDetector::make_file());
  BackingFolder backing{inodes.at(Inodes::root), descriptors};
  UndoLog log{backing};
  CallGate gate = {};
  Reservations reservations = {};
  // A sync(2) or syncfs(2) has returned since the current power failure began.
  std::atomic<bool> is_fully_synced = false;
  std::atomic<bool> has_lacked_descriptors = false;  // a node's call has failed for that reason
  std::atomic<std::int64_t> sync_delay_ns = 0;
  std::atomic<bool> is_full = false, is_broken = false;
  std::atomic<std::uint64_t> synced = 0, delayed = 0, refused = 0;

  // Returns the errno with which an active fault fails a call, and counts it; returns 0 if the call
  // may proceed. `grows` says whether the call needs more space.
  int injected_error(bool grows);
};

}  // namespace faultrig::live
