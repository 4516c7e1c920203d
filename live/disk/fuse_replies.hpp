// Helpers for two FUSE requests: reading a directory in pieces, and holding a thread in fsync.
#pragma once

#include <dirent.h>
#include <sys/types.h>

namespace faultrig::live {

// The entries of an open folder, one by one, as its reader goes through them in pieces: an entry
// that did not fit into a piece is the first one of the next.

class FolderEntries {
 public:
  // `folder`: a descriptor that names it. Where it cannot be read, errno says why.
  explicit FolderEntries(int folder);
  ~FolderEntries();
  FolderEntries(const FolderEntries&) = delete;
  FolderEntries& operator=(const FolderEntries&) = delete;
  bool are_open() const { return entries_ != nullptr; }

  // Behind the entry that has this `d_off`; 0: the beginning, and what is new is seen.
  void go_to(off_t offset);
  const dirent* next();  // the same one until it is passed; nullptr at the end
  void pass();

 private:
  DIR* entries_ = nullptr;
  const dirent* next_ = nullptr;
  off_t passed_ = 0;
};

// Keeps a thread from returning from fsync(2) after the file system has answered the call.
//
// Idea: Linux locks a file for as long as a FUSE server works on its fsync, so nothing could be
// written during a slow sync. Real file systems allow such writes, and the sync does not cover
// them. So the server answers at once, which releases the lock, and ptrace(2) stops the caller on
// its way back to the program. Unlike a preloaded library, this also reaches static programs. Cost:
// two reads in /proc and four system calls for each slow sync.

// Must be destroyed by the thread that created it, after the call has been answered.
class HeldThread {
 public:
  // `thread` waits for the answer to a sync, and `proc` is a descriptor of /proc.
  HeldThread(int proc, pid_t thread);
  ~HeldThread();
  HeldThread(const HeldThread&) = delete;
  HeldThread& operator=(const HeldThread&) = delete;

  // False if the thread may not be traced, or if the program could learn of the answer in another
  // way than by that thread's return, as with asynchronous I/O.
  bool is_held() const { return is_held_; }

 private:
  pid_t thread_;
  bool is_held_;
};

// Whether the thread is being killed.
bool is_being_killed(int proc, pid_t thread);

}  // namespace faultrig::live
