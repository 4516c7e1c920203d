#include "live/agent/resume_on_exit.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "harness/errors.hpp"

namespace faultrig::live {

ResumeOnExit::ResumeOnExit(int pid) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw EnvironmentError("cannot make", "a pipe", errno);
  ends_ = {Descriptor(ends[0]), Descriptor(ends[1])};
  for (const int end : ends) {
    const bool is_armed = ::fcntl(end, F_SETSIG, SIGCONT) == 0 &&
                          ::fcntl(end, F_SETOWN, pid) == 0 && ::fcntl(end, F_SETFL, O_ASYNC) == 0;
    if (is_armed || errno == ESRCH) continue;  // a process that has exited needs nothing
    throw EnvironmentError("cannot prepare", "to resume a paused process", errno);
  }
}

}  // namespace faultrig::live
