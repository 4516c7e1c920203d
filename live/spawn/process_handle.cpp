#include "live/spawn/process_handle.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

#include "harness/errors.hpp"

namespace faultrig::live {

Descriptor hold_process(pid_t process, const std::string& whose) {
  Descriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, process, 0)));
  const int error = errno;
  // For a thread, older kernels say EINVAL and newer ones ENOENT.
  if (handle.is_open() || error == ESRCH || error == EINVAL || error == ENOENT) return handle;
  throw EnvironmentError("cannot get a handle on the process of", whose, error);
}

}  // namespace faultrig::live
