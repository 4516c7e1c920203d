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

// Time as the procedures use it: the events of a history numbered 0, 1, ... without holes, and the
// gaps between them, in which operations take effect.
//
//     event      0     1     2     3
//     gap     0     1     2     3     4       gap g lies just before event g
//
// An operation invoked at event s and completed at event e takes effect in one of the gaps
// s+1 ... e; many operations may share a gap, in any order. Cost: O(n log n) to rank, O(n) to sort
// by rank.

struct EventRanks {
  std::vector<std::uint32_t> invoked;    // by position of the operation
  std::vector<std::uint32_t> completed;  // `events` for one that never completed
  std::uint32_t events = 0;              // so the last gap is `events`
};

// Events of one index (there should be none) count as simultaneous: neither operation precedes the
// other. Throws std::invalid_argument for an operation that ends before it begins, a certain insert
// or remove without a value, and for more than 2^29 operations.
EventRanks rank_events(std::span<const CollectionOperation> operations);

// The numbers 0 ... keys.size()-1 by ascending key, equal keys in order of number. Keys are at most
// `largest`. Cost: O(keys + largest).
std::vector<std::uint32_t> sorted_by(std::span<const std::uint32_t> keys, std::uint32_t largest);

// An operation put into a gap.
struct Placement {
  std::uint32_t gap;
  std::uint32_t position;
};

// The positions gap by gap, those of one gap as they stand in `placements`.
std::vector<std::uint32_t> order_by_gap(std::span<const Placement> placements,
                                        std::uint32_t last_gap);

// Numbers for the values that operations name, small enough to index an array; values may be any
// 32-bit number. Cost: O(n) where values are small already, O(n log n) to build and O(log n) a
// question otherwise. Only memory in proportion to the history is used.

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
  // `none` for a value that may belong to no operation; certain only where values are sparse.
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
