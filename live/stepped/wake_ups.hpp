// Interrupts a thread several times a second. A blocked `read` then fails with EINTR, and the
// caller can check whether to keep waiting. A `poll` before every `read` would work too, but would
// slow a node down by a tenth.
#pragma once

namespace faultrig::live {

// While this exists, any blocking system call of the thread that created it may be interrupted.
class PeriodicInterrupts {
 public:
  PeriodicInterrupts();
  ~PeriodicInterrupts();
  PeriodicInterrupts(const PeriodicInterrupts&) = delete;
  PeriodicInterrupts& operator=(const PeriodicInterrupts&) = delete;
};

}  // namespace faultrig::live
