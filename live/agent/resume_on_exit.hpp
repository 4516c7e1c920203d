// Has the kernel resume a paused process when this one ends, even by SIGKILL and with no helper
// left.
//
// Both ends of a pipe ask for signal-driven I/O, with SIGCONT as the signal and the paused process
// as its receiver. Whichever end is closed first makes the other one send it. Source: fcntl(2),
// F_SETOWN and F_SETSIG. Cost: two descriptors for each process.
#pragma once

#include <array>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

class ResumeOnExit {
 public:
  // The destructor resumes the process too. Throws EnvironmentError.
  explicit ResumeOnExit(int pid);

 private:
  std::array<Descriptor, 2> ends_;
};

}  // namespace faultrig::live
