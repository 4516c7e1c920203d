// Peels values off a stack's history from the outside in, until nothing is left (then there is a
// legal order) or nothing can be peeled (then there is none). procedures.hpp says why.
//
// The classes below are its data structures, implemented in gap_coverage.cpp. Cost: O(n log n),
// since each gap is uncovered once and each window is taken once.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/fast/value_lives.hpp"

namespace faultrig {

struct StackPeeling {
  // A peeled value: its index in `lives`, and the gaps in which its push and pop take effect.
  struct Peeled {
    std::uint32_t life;
    std::uint32_t push_gap;
    std::uint32_t pop_gap;  // the last gap for one never popped
  };
  std::vector<Peeled> peeled;        // in the order in which they were peeled
  std::vector<std::uint32_t> stuck;  // the lives that remain; empty exactly if linearizable
};

// Peels the values that are certainly present at some time. The others cannot cause a violation.
StackPeeling peel_stack(std::span<const ValueLife> lives, std::uint32_t events);

// An insert-only set of numbers below a bound, as a 64-ary tree of bits. Cost: O(log n / 6) for
// each call.
class GrowingSet {
 public:
  static constexpr std::uint32_t none = UINT32_MAX;

  explicit GrowingSet(std::size_t bound);
  void insert(std::uint32_t number);
  // Returns the largest member that is at most `number`, or `none`.
  std::uint32_t last_up_to(std::uint32_t number) const;
  // Returns the smallest member that is at least `number`, or `none`.
  std::uint32_t first_from(std::uint32_t number) const;

 private:
  std::vector<std::vector<std::uint64_t>> levels_;  // a bit says the word below it is not empty
};

// Counts the values that are certainly present in each gap while values are peeled off, and reports
// the gaps whose count reaches zero. It is a segment tree of minima with range additions. Cost:
// O(log n) to decrement a range, and O(log n) for each gap that this uncovers.
class GapCoverage {
 public:
  // `counts` has the initial count of each gap.
  explicit GapCoverage(const std::vector<std::uint32_t>& counts);

  // Decrements the gaps `first` to `last`, and appends those that reach zero to `uncovered`.
  void uncover(std::uint32_t first, std::uint32_t last, std::vector<std::uint32_t>& uncovered);
  // Appends the gaps that were never covered. Call once, before anything else.
  void start(std::vector<std::uint32_t>& uncovered);

  const GrowingSet& uncovered() const { return uncovered_; }

 private:
  // Recomputes a node's minimum from its children.
  void pull(std::size_t node);
  // Moves the gaps whose count is zero from the tree to `uncovered_`, and appends them to
  // `uncovered`.
  void collect(std::vector<std::uint32_t>& uncovered);

  std::size_t leaves_;
  std::vector<std::int32_t> minimum_;  // each subtree's minimum, including its own addition
  std::vector<std::int32_t> added_;    // the amount added to the whole subtree
  GrowingSet uncovered_;
};

// Ranges of gaps, each of which waits for one of its gaps to be uncovered. Cost: O(n) to build, and
// O(log n) for each query.
class WaitingWindows {
 public:
  static constexpr std::uint32_t none = UINT32_MAX;

  struct Window {
    std::uint32_t first;
    std::uint32_t last;
    std::uint32_t owner;
  };
  // `windows` must be sorted by `first`.
  explicit WaitingWindows(std::vector<Window> windows);

  // Removes a window that contains this gap and returns its owner, or `none` if there is none.
  std::uint32_t take_one_with(std::uint32_t gap);

 private:
  std::vector<Window> windows_;
  std::size_t leaves_;
  std::vector<std::uint32_t> latest_;  // end + 1 of the window that ends last in the subtree, or 0
};

}  // namespace faultrig
