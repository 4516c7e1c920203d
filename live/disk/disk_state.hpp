// What a node's disk holds, which faults are active on it, and what it has counted.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "live/disk/call_gate.hpp"
#include "live/disk/undo_log.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// The inode table of a node's disk: the ids by which the kernel refers to files in FUSE requests.
//
// Idea: we keep a descriptor of every file that the kernel may still ask for. So a file stays
// accessible after it is renamed, replaced or removed, and all its names map to one id.
// Cost: a descriptor for each file that the kernel remembers. We inherit the run's raised limit.

// Thread-safe.
class Inodes {
 public:
  using Id = std::uint64_t;
  static constexpr Id root = 1;  // the disk's root directory

  explicit Inodes(Descriptor folder);

  // Returns the file's O_PATH descriptor. The kernel must still know the id.
  int at(Id id);
  // Looks up a directory entry, fills in `about` and returns the file's id, or returns 0 and sets
  // errno. Each success adds a reference, which `forget` releases.
  Id look_up(Id folder, const char* name, struct stat& about);
  void forget(Id id, std::uint64_t times);
  std::vector<Id> all();
  // Returns the id of the file with this inode number, or 0 if the kernel does not know it.
  Id id_of(ino_t number);
  // Makes look_up() find this file in the root. Call it once, before any other thread runs.
  Id add_hidden(std::string name, Descriptor file);

 private:
  using Place = std::pair<dev_t, ino_t>;  // cannot be reused while we keep the file open
  struct Known {
    Descriptor file;
    Place place;
    std::uint64_t times = 0;  // the reference count
  };
  std::mutex mutex_;
  std::unordered_map<Id, Known> known_;
  std::map<Place, Id> ids_;
  std::string hidden_name_;
  Id hidden_ = 0;
  Id last_ = root;  // ids are never used twice
};

// Detects sync(2) and syncfs(2), which Linux does not pass on to an ordinary FUSE server.
//
// Idea: both calls write back every dirty page of the file system. So a child process maps a hidden
// file on the disk and keeps its one page dirty, and a write to that file means that the whole disk
// has been synced. Touching the page waits for a writeback that is under way. It has to be another
// process, because a FUSE server that maps its own file deadlocks when it exits.
// Cost: one idle process, and one exchange with it after each detected sync.

class SyncDetector {
 public:
  // The hidden file's name in the root of the disk. Directory listings do not show it.
  static constexpr const char* file_name = ".faultrig-sync-detector";

  // Forks, so it must come before any thread and before /dev/fuse is opened. Throws
  // EnvironmentError.
  explicit SyncDetector(const std::string& mount_point);
  ~SyncDetector() { stop(); }
  SyncDetector(const SyncDetector&) = delete;
  SyncDetector& operator=(const SyncDetector&) = delete;

  // A new file in memory that can serve as the hidden file.
  static Descriptor make_file();

  // Returns once every earlier sync has been reported and the next one is sure to be. The disk must
  // be mounted. Returns false if the child process has failed.
  bool arm();
  // Cheaper than arm(): an earlier sync may still be reported afterwards.
  void keep_armed();
  // Call this when the hidden file is written, before treating the disk as synced.
  void note_writeback() { is_armed_ = false; }
  void stop();

 private:
  bool touch_page();

  pid_t child_ = -1;
  Descriptor socket_;
  std::mutex mutex_;  // one exchange at a time
  std::atomic<bool> is_armed_ = false;
};

// The space that fallocate(2) has reserved beyond the ends of files. Thread-safe.
class Reservations {
 public:
  void reserve(int file, off_t end);
  void release(int file);
  // Whether the file needs more space in order to reach to `end`.
  bool needs_space(int file, off_t end);

 private:
  std::mutex mutex_;
  std::map<ino_t, off_t> ends_;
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
  std::atomic<std::int64_t> sync_delay_ns = 0;
  std::atomic<bool> is_full = false, is_broken = false;
  std::atomic<std::uint64_t> synced = 0, delayed = 0, refused = 0;

  // Returns the errno with which an active fault fails a call, and counts it; returns 0 if the call
  // may proceed. `grows` says whether the call needs more space.
  int refusal(bool grows);
};

}  // namespace faultrig::live
