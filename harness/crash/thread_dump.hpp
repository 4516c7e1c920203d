// Reads the stacks that a stuck process printed, and groups the threads that wait in the same
// place.
//
// It knows the dumps of Go and the JVM (SIGQUIT), Python's faulthandler, live/backtrace, and the
// lines "faultrig: task STATE WCHAN NAME" for threads of which only /proc has something to say.
// Frames of the runtime and the standard library are dropped if the thread has any others.
//
// Cost: linear in the text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

// Threads of one process that are waiting at the same location.
struct ThreadGroup {
  std::int64_t count = 1;
  std::string name;   // of the first thread; empty for goroutines
  std::string state;  // "chan send", "waiting for a lock"
  // It waits for another thread to release a lock or to take something from a full queue.
  bool is_blocked = false;
  std::vector<std::string> frames = {};  // innermost first

  friend bool operator==(const ThreadGroup&, const ThreadGroup&) = default;
};

// Parses a dump into groups. The likely cause of a deadlock comes first, then the threads that wait
// for it, then running ones. Threads without a frame of the program itself are left out, unless
// there are no others.
std::vector<ThreadGroup> read_thread_dump(std::string_view dump);

}  // namespace faultrig
