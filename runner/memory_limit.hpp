// Measures and limits the memory of this process. The kernel enforces the limit, so any allocation
// beyond it throws std::bad_alloc instead of getting the process killed.
#pragma once

#include <sys/resource.h>

#include <cstddef>
#include <string>

namespace faultrig {

// Returns how many more bytes the host, and our container if any, can provide without an OOM kill.
std::size_t available_memory();

// Returns this process's peak memory use in bytes, or 0 if the kernel does not report it.
std::size_t peak_memory();

// Returns the error message for running out of memory, with the limit, if one is set, and advice.
std::string out_of_memory_message();

// While this object exists, the whole process may allocate only `bytes` more. It has no effect
// under sanitizers, or if the kernel does not enforce such limits.
class MemoryLimit {
 public:
  explicit MemoryLimit(std::size_t bytes);
  ~MemoryLimit();
  MemoryLimit(const MemoryLimit&) = delete;
  MemoryLimit& operator=(const MemoryLimit&) = delete;

 private:
  rlimit before_{};
  bool is_set_ = false;
};

}  // namespace faultrig
