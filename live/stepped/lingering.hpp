// Adds a real pause to a simulation, to reveal a program that depends on real time.
//
// A simulated node lives for only a few real milliseconds, so a thread that sleeps between its
// rounds may never wake up. The program then fails the same way every time, because that work is
// never done. So while a `RealTimeProbe` exists, the first multithreaded program that its thread
// starts is left alone for a second after `init`. This does not affect a program that only responds
// to its inputs.
#pragma once

#include <sys/types.h>

namespace faultrig::live {

class RealTimeProbe {
 public:
  RealTimeProbe();
  ~RealTimeProbe();
  RealTimeProbe(const RealTimeProbe&) = delete;
  RealTimeProbe& operator=(const RealTimeProbe&) = delete;

  // Sleeps for a second if this thread has a RealTimeProbe and `program` is its first multithreaded
  // one. Call it after the program's `init`.
  static void after_init(pid_t program);
};

}  // namespace faultrig::live
