// Pins a thread and the programs that it drives to one CPU core. They take turns, so a second core
// would gain nothing. Waking a process on another core costs more than a node's step, and several
// times more in a VM.
//
// A thread that waits for its core longer than it runs must be sharing it, and the kernel cannot
// move pinned threads apart. Such a thread moves to a random core and its programs follow, so the
// load soon spreads over all cores.
#pragma once

#include <sys/types.h>

namespace faultrig::live {

// Belongs to the thread that created it. A thread that has no SharedCore is not pinned.
class SharedCore {
 public:
  SharedCore();
  ~SharedCore();
  SharedCore(const SharedCore&) = delete;
  SharedCore& operator=(const SharedCore&) = delete;

  // Pins or moves the calling thread if needed, and returns the core on which its programs should
  // run. Call it before every request.
  int current_core();
};

// Pins a program and its descendants to the core. Costs a few milliseconds.
void move_to_core(pid_t program, int core);
// Unpins the calling thread, which may have inherited a core from the thread that started it.
void leave_shared_core();

}  // namespace faultrig::live
