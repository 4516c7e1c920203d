// Helpers for code that starts child processes directly with fork and exec.
#pragma once

#include <fcntl.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <string>
#include <vector>

#include "harness/descriptor.hpp"
#include "harness/errors.hpp"

namespace faultrig::live {

struct Pipe {
  Descriptor reads, writes;
};

// Both ends close on exec. Throws EnvironmentError.
inline Pipe make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    throw EnvironmentError("could not create", "a pipe", errno);
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

// Returns a null-terminated argv or envp array, which points into `texts`.
inline std::vector<char*> exec_pointers(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

// Waits until the child has ended, and returns its wait status.
inline int wait_for_child(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

// Converts a wait status to an exit code as a shell does, with 128 + signal for a killed process.
inline int shell_exit_code(int status) {
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

}  // namespace faultrig::live
