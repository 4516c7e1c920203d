// Small numbers for the events and the values of a history, so that they can index arrays.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"

namespace faultrig {

// Logical time: the events of a history numbered 0, 1, ... without holes, and the gaps between
// them, in which operations take effect.
//
//     event      0     1     2     3
//     gap     0     1     2     3     4       gap g lies just before event g
//
// An operation invoked at event s and completed at event e takes effect in one of the gaps
// s+1 ... e; many operations may share a gap, in any order. Cost: O(n log n) to rank, O(n) to sort
// by rank.
struct EventRanks {
  std::vector<std::uint32_t> invoked;    // the rank of each operation's invocation
  std::vector<std::uint32_t> completed;  // `events` for one that never completed
  std::uint32_t events = 0;              // the number of events, which is also the last gap
};

// Ranks the invocations and completions. Events with the same index (there should be none) count as
// simultaneous. Throws std::invalid_argument for an operation that ends before it begins, a certain
// insert or remove without a value, or more than 2^29 operations.
EventRanks rank_events(std::span<const CollectionOperation> operations);

// Returns the indices of `keys`, stably sorted by key. No key may exceed `largest`. Cost: O(keys +
// largest).
std::vector<std::uint32_t> sorted_by(std::span<const std::uint32_t> keys, std::uint32_t largest);

// The gap in which the operation at `position` takes effect.
struct Placement {
  std::uint32_t gap;
  std::uint32_t position;
};

// Returns the operations' positions, stably sorted by gap.
std::vector<std::uint32_t> order_by_gap(std::span<const Placement> placements,
                                        std::uint32_t last_gap);

// Maps the operations' 32-bit values to numbers that are small enough to index an array. Cost: O(n)
// if the values are already small, and otherwise O(n log n) to build and O(log n) for each lookup.
// Memory is linear in the history.
class ValueNumbers {
 public:
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  explicit ValueNumbers(std::span<const CollectionOperation> operations) {
    for (const CollectionOperation& operation : operations) {
      if (operation.value == CollectionOperation::no_value) continue;
      size_ = std::max(size_, std::size_t{operation.value} + 1);
    }
    if (size_ <= 8 * operations.size()) return;
    for (const CollectionOperation& operation : operations) {
      if (operation.value != CollectionOperation::no_value) values_.push_back(operation.value);
    }
    std::sort(values_.begin(), values_.end());
    values_.erase(std::unique(values_.begin(), values_.end()), values_.end());
    size_ = values_.size();
  }

  std::size_t size() const { return size_; }
  // Returns the value's number. A value that no operation has gets `none` or, if values are their
  // own numbers, possibly an unused number.
  std::uint32_t of(std::uint32_t value) const {
    if (values_.empty()) return value < size_ ? value : none;
    const auto at = std::lower_bound(values_.begin(), values_.end(), value);
    if (at == values_.end() || *at != value) return none;
    return static_cast<std::uint32_t>(at - values_.begin());
  }

 private:
  std::size_t size_ = 0;
  std::vector<std::uint32_t> values_;  // sorted; empty when a value is its own number
};

}  // namespace faultrig
