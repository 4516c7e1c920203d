// A value in shared memory, visible to the children that this process forks afterwards.
//
// Either side may die at any moment, so T must need no destructor, and its members must be
// lock-free atomics.
#pragma once

#include <sys/mman.h>

#include <cerrno>
#include <new>
#include <type_traits>

#include "harness/errors.hpp"

namespace faultrig {

template <typename T>
class ForkSharedValue {
 public:
  static_assert(std::is_trivially_destructible_v<T>);

  // Throws EnvironmentError.
  ForkSharedValue() {
    void* const memory =
        ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) throw EnvironmentError("cannot share", "memory", errno);
    value_ = new (memory) T;
  }
  ~ForkSharedValue() { ::munmap(value_, sizeof(T)); }
  ForkSharedValue(const ForkSharedValue&) = delete;
  ForkSharedValue& operator=(const ForkSharedValue&) = delete;

  T* operator->() const { return value_; }

 private:
  T* value_ = nullptr;
};

}  // namespace faultrig
