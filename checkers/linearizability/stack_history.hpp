// The operations on a stack, prepared for stack_search.hpp, and the bounds that counting them
// gives.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/layout.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// The operations on a stack, indexed as the search needs them. Cost: O(n log n).
struct StackHistory {
  enum class Kind : std::uint8_t { push, pop, saw_empty };
  struct Action {
    Kind kind;
    std::uint32_t value;
  };
  static constexpr std::uint32_t none = SlotLayout::none;

  std::vector<std::uint32_t> certain;  // the indices of the certain intervals
  std::vector<Action> actions;         // parallel to `certain`
  // For each pop, the latest invocation among the pops of the same value that end before it.
  std::vector<std::int64_t> earlier_pops;
  std::uint32_t values = 0;  // the largest value number plus 1
  // For each value, the invocation times of its certain pushes, ascending.
  std::vector<std::vector<std::int64_t>> pushes_begun;

  // Groups of unknown operations, each in order of invocation. Group 0 has the pops, and each
  // further group has the pushes of one value.
  std::vector<std::vector<std::uint32_t>> unknown = {{}};
  std::vector<std::uint32_t> unknown_pushes;  // each value's group in `unknown`, or `none`

  // The model must be a stack.
  StackHistory(const AnyModel& model, std::span<const Interval> intervals);
  // Returns whether a certain push of the value begins between `after` and `before`.
  bool is_pushed(std::uint32_t value, std::int64_t after, std::int64_t before) const;
  std::size_t count_unknown() const;
  // Returns the maximum of each counter in a configuration: one for each group of `unknown`, one
  // for the unknown pops of each of the first `counted_values` values, and a flag.
  std::vector<std::size_t> largest_counters(std::uint32_t counted_values) const;

 private:
  // Adds an indeterminate operation to its group in `unknown`: the pops, or its value's pushes.
  void add_unknown(const CollectionOperation& operation, std::uint32_t number);
  // Computes for each pop the latest invocation among the pops of the same value that complete
  // before it, and stores that in `earlier_pops`.
  void note_earlier_pops(std::span<const Interval> intervals);
};

// Bounds the unknown operations on a stack by counting pushes and pops.
//
// An unknown pop that takes the wrong value does no harm until that value is missed, and an unknown
// push does none until a pop finds the stack empty. Either may be a thousand operations later, too
// far for a search to backtrack. But the number of pushes and pops of each value is known in
// advance. The bounds guide only the quick rounds of stack_search.hpp, whose failure proves
// nothing.
//
// Cost: O(n log n), and O(log n) for each query. Moments are indices of events.
class StackBalance {
 public:
  // `initial`: the values that the stack holds at first.
  StackBalance(const StackHistory& history, std::span<const Interval> intervals,
               std::span<const std::uint32_t> initial);

  // Returns how many copies of this value unknown pops can have taken by `moment`. With one more, a
  // certain pop that ends then or later would find none, even if all unknown pushes took effect.
  // Returns nullopt if there is no such pop.
  std::optional<std::int64_t> spare(std::uint32_t value, std::int64_t moment) const;

  // Estimates how many copies of this value the certain operations leave on the stack when it is
  // next seen empty, assuming that each happens at its midpoint. Returns nullopt if no empty pop
  // ends at `moment` or later.
  std::optional<std::int64_t> surplus(std::uint32_t value, std::int64_t moment) const;

 private:
  struct Pop {
    std::int64_t completed_at;
    std::int64_t spare;  // the minimum over this pop and all later ones
  };
  struct Account {
    std::int64_t initial = 0;
    std::vector<Pop> pops;                   // by completion
    std::vector<std::int64_t> push_middles;  // doubled, ascending
    std::vector<std::int64_t> pop_middles;
  };

  // Sorts one value's lists, and computes each pop's `spare` from when the value's pushes began.
  static void settle(Account& account, std::vector<std::int64_t> pushes_begun);

  std::vector<Account> accounts_;  // by value
  std::vector<Span> empty_pops_;   // the pops that found the stack empty, by completion
};

}  // namespace faultrig
