// Thread-safe intrusive reference counting for immutable data. An owner needs one word, where
// std::shared_ptr needs two, and histories hold tens of millions of references. Cost: O(1) for each
// owner.
#pragma once

#include <atomic>
#include <cstdint>
#include <utility>

namespace faultrig {

// An atomic reference count.
class Counted {
 public:
  // The count of an object that is never freed, so that threads can share it without contention.
  static constexpr std::uint32_t eternal = 0;

  explicit Counted(std::uint32_t owners) : owners_(owners) {}
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

  void add_owner() const {
    if (owners_.load(std::memory_order_relaxed) != eternal) {
      owners_.fetch_add(1, std::memory_order_relaxed);
    }
  }
  // Returns whether the caller is the only owner, so that no other thread can access the object.
  bool has_one_owner() const { return owners_.load(std::memory_order_acquire) == 1; }
  // Releases a reference. Returns true if it was the last, and the caller must then delete the
  // object.
  bool drop_owner() const {
    // The last owner can skip the atomic decrement.
    const std::uint32_t owners = owners_.load(std::memory_order_acquire);
    if (owners == eternal) return false;
    return owners == 1 || owners_.fetch_sub(1, std::memory_order_acq_rel) == 1;
  }

 private:
  mutable std::atomic<std::uint32_t> owners_;
};

// A reference-counted T. It may be modified only while it has a single owner.
template <typename T>
struct Shared final : Counted {
  template <typename... Arguments>
  explicit Shared(std::uint32_t owners, Arguments&&... arguments)
      : Counted(owners), value(std::forward<Arguments>(arguments)...) {}
  T value;
};

}  // namespace faultrig
