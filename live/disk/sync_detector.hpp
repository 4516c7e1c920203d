// Detects sync(2) and syncfs(2), which Linux does not pass on to an ordinary FUSE server.
//
// Idea: both calls write back every dirty page of the file system. So a child process maps a hidden
// file on the disk and keeps its one page dirty, and a write to that file means that the whole disk
// has been synced. Touching the page waits for a writeback that is under way. It has to be another
// process, because a FUSE server that maps its own file deadlocks when it exits.
// Cost: one idle process, and one exchange with it after each detected sync.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <mutex>
#include <string>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class SyncDetector {
 public:
  // The hidden file's name in the root of the disk. Directory listings do not show it.
  static constexpr const char* file_name = ".faultrig-sync-detector";

  // Forks the child process that keeps the hidden file dirty. Call it before any thread exists and
  // before /dev/fuse is opened. Throws EnvironmentError.
  explicit SyncDetector(const std::string& mount_point);
  ~SyncDetector() { stop(); }
  SyncDetector(const SyncDetector&) = delete;
  SyncDetector& operator=(const SyncDetector&) = delete;

  // A new file in memory that can serve as the hidden file.
  static Descriptor make_file();

  // Dirties the hidden file's page, so that a sync of the whole disk causes a writeback. Returns
  // once every earlier sync has been reported and the next one is sure to be. The disk must be
  // mounted. Returns false if the child process has failed.
  bool arm();
  // Dirties the hidden file's page if a writeback has been noted since the last time. It is cheaper
  // than `arm`, but an earlier sync may still be reported afterwards.
  void keep_armed();
  // Records that the hidden file's page is clean, so that `keep_armed` dirties it again. Call this
  // when the hidden file is written, before treating the disk as synced.
  void note_writeback() { is_armed_ = false; }
  // Ends the child process and waits for it. A second call does nothing.
  void stop();

 private:
  // Has the child process dirty the hidden file's page, and waits until it has. Returns false if
  // the child has failed.
  bool touch_page();

  pid_t child_ = -1;
  Descriptor socket_;
  std::mutex mutex_;  // one exchange at a time
  std::atomic<bool> is_armed_ = false;
};

}  // namespace faultrig::live
