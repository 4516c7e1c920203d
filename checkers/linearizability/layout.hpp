// How a search encodes the set of placed operations in the bits of a configuration.
//
// Certain operations share slots as variables share CPU registers: each takes the lowest free slot
// when it is invoked, and frees it when it completes. So a configuration needs only as many bits as
// operations ever overlap. Unknown operations with the same command form a group that is used in
// order of invocation (a linearization that uses a later one first can use the earlier one
// instead), so a group needs only a counter. Cost: O(n log n).
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

namespace faultrig {

// The event indices of an operation's invocation and completion.
struct Span {
  std::int64_t invoked_at;
  std::int64_t completed_at;
};

// An assignment of operations to slots, in which overlapping operations never share one.
struct SlotLayout {
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  // Operations are identified by their index in the constructor's argument.
  std::vector<std::uint32_t> by_completion;
  std::vector<std::uint32_t> slot;           // each operation's slot
  std::vector<std::uint32_t> next_in_slot;   // the next operation in the same slot, or `none`
  std::vector<std::uint32_t> first_in_slot;  // each slot's first operation

  explicit SlotLayout(std::span<const Span> certain);
  std::size_t slots() const { return first_in_slot.size(); }
};

// The position of a search: the earliest completion whose operation is not placed. Placed
// operations that complete later are kept in the caller's bit set `placed`, by slot.
class SlotCursor {
 public:
  explicit SlotCursor(const SlotLayout& layout) : layout_(layout), current_(layout.first_in_slot) {}

  std::size_t at() const { return at_; }  // in layout.by_completion
  // Returns whether every completed operation has been placed in the linearization.
  bool is_done() const { return at_ == layout_.by_completion.size(); }
  // Returns the unplaced operation that completes first. Requires !is_done().
  std::uint32_t due() const { return layout_.by_completion[at_]; }
  // Returns the slot's current or next operation, or `none` if that is placed or does not exist.
  std::uint32_t unplaced_in(std::uint32_t slot, const std::uint64_t* placed) const {
    return is_in(slot, placed) ? SlotLayout::none : current_[slot];
  }
  // Marks the operation as placed, advances the cursor, and returns by how many completions.
  std::size_t place(std::uint32_t operation, std::uint64_t* placed) {
    const std::size_t before = at_;
    placed[layout_.slot[operation] / 64] |= bit_of(layout_.slot[operation]);
    while (!is_done() && is_in(layout_.slot[due()], placed)) {
      const std::uint32_t slot = layout_.slot[due()];
      placed[slot / 64] &= ~bit_of(slot);
      current_[slot] = layout_.next_in_slot[due()];
      ++at_;
    }
    return at_ - before;
  }
  // Moves to this index in `by_completion`. The caller must restore the matching `placed` bits.
  void move_to(std::size_t at) {
    while (at_ > at) {
      const std::uint32_t number = layout_.by_completion[--at_];
      current_[layout_.slot[number]] = number;
    }
    while (at_ < at) {
      const std::uint32_t number = layout_.by_completion[at_++];
      current_[layout_.slot[number]] = layout_.next_in_slot[number];
    }
  }

 private:
  static std::uint64_t bit_of(std::uint32_t slot) { return std::uint64_t{1} << (slot % 64); }
  // Returns whether the slot's bit is set in `placed`.
  static bool is_in(std::uint32_t slot, const std::uint64_t* placed) {
    return (placed[slot / 64] & bit_of(slot)) != 0;
  }

  const SlotLayout& layout_;
  std::vector<std::uint32_t> current_;  // the operation each slot holds from here on
  std::size_t at_ = 0;
};

// The layout of counters with known maximums, as bit fields that never cross a word boundary.
struct PackedCounters {
  struct Field {
    std::uint32_t word;
    std::uint32_t shift;
    std::uint64_t mask;  // before shifting
  };
  std::vector<Field> fields;
  std::size_t words = 0;

  explicit PackedCounters(std::span<const std::size_t> largest);
  std::uint64_t get(const std::uint64_t* base, std::size_t counter) const {
    const Field& field = fields[counter];
    return (base[field.word] >> field.shift) & field.mask;
  }
  void increment(std::uint64_t* base, std::size_t counter) const {
    base[fields[counter].word] += std::uint64_t{1} << fields[counter].shift;
  }
  void clear(std::uint64_t* base, std::size_t counter) const {
    base[fields[counter].word] &= ~(fields[counter].mask << fields[counter].shift);
  }
};

}  // namespace faultrig
