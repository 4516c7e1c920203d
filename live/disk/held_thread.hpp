// Keeps a thread from returning from fsync(2) after the file system has answered the call.
//
// Idea: Linux locks a file for as long as a FUSE server works on its fsync, so nothing could be
// written during a slow sync. Real file systems allow such writes, and the sync does not cover
// them. So the server answers at once, which releases the lock, and ptrace(2) stops the caller on
// its way back to the program. Unlike a preloaded library, this also reaches static programs. Cost:
// two reads in /proc and four system calls for each slow sync.
#pragma once

#include <sys/types.h>

namespace faultrig::live {

// Must be destroyed by the thread that created it, after the call has been answered.
class HeldThread {
 public:
  // Uses ptrace to keep `thread`, which is waiting in a sync, from returning to its program until
  // this object is destroyed. `is_held` says whether that worked. `proc` is a descriptor of /proc.
  HeldThread(int proc, pid_t thread);
  ~HeldThread();
  HeldThread(const HeldThread&) = delete;
  HeldThread& operator=(const HeldThread&) = delete;

  // Returns whether the thread is kept from returning from its sync. It is false if the thread may
  // not be traced, or if the program could learn of the answer in another way than by that thread's
  // return, as with asynchronous I/O.
  bool is_held() const { return is_held_; }

 private:
  pid_t thread_;
  bool is_held_;
};

// Whether the thread is being killed.
bool is_being_killed(int proc, pid_t thread);

}  // namespace faultrig::live
