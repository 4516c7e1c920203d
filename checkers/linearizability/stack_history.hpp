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

// The operations on a stack as stack_search.hpp needs them. Cost: O(n log n).

struct StackHistory {
  enum class Kind : std::uint8_t { push, pop, saw_empty };
  struct Action {
    Kind kind;
    std::uint32_t value;
  };
  static constexpr std::uint32_t none = SlotLayout::none;

  std::vector<std::uint32_t> certain;  // numbers of the certain intervals
  std::vector<Action> actions;         // of each
  // For each pop: the beginning of the last equal pop that ends before it.
  std::vector<std::int64_t> earlier_pops;
  std::uint32_t values = 0;                             // one more than the largest
  std::vector<std::vector<std::int64_t>> pushes_begun;  // of the certain ones by value, ascending

  // Operations of unknown outcome, in order of invocation: pops, then pushes of one value each.
  std::vector<std::vector<std::uint32_t>> unknown = {{}};
  std::vector<std::uint32_t> unknown_pushes;  // by value: where in `unknown`, or none

  // The model must be a stack.
  StackHistory(const AnyModel& model, std::span<const Interval> intervals);
  // Whether a certain push of the value begins in between.
  bool is_pushed(std::uint32_t value, std::int64_t after, std::int64_t before) const;
  std::size_t count_unknown() const;
  // How far a search counts: each group of `unknown`; what unknown pops took of each of the first
  // `counted_values` values; and to 1.
  std::vector<std::size_t> largest_counters(std::uint32_t counted_values) const;

 private:
  void add_unknown(const CollectionOperation& operation, std::uint32_t number);
  void note_earlier_pops(std::span<const Interval> intervals);
};

// What counting says about the operations of unknown outcome on a stack, long before a search
// would find it out.
//
// An unknown pop that takes the wrong value does no harm until that value is missed, and an unknown
// push none until somebody sees the stack empty. Either may be a thousand operations later, and a
// search does not find its way back so far. But how often each value goes in and comes out is known
// in advance. Both answers only guide the rounds of stack_search.hpp that prove nothing by failing.
//
// Cost: O(n log n), and O(log n) a question. Moments are positions of events.

class StackBalance {
 public:
  // `initial`: the values that the stack holds at first.
  StackBalance(const StackHistory& history, std::span<const Interval> intervals,
               std::span<const std::uint32_t> initial);

  // How many elements of this value unknown pops can have taken by `moment`. With one more, some
  // certain pop that ends then or later finds none, even if all unknown pushes took effect.
  // Nothing if no such pop is left.
  std::optional<std::int64_t> spare(std::uint32_t value, std::int64_t moment) const;

  // How many elements of this value the certain operations leave when the stack is next seen empty.
  // An estimate: each is taken to happen in the middle of its interval. Nothing if no such sighting
  // ends at `moment` or later.
  std::optional<std::int64_t> surplus(std::uint32_t value, std::int64_t moment) const;

 private:
  struct Pop {
    std::int64_t completed_at;
    std::int64_t spare;  // the least from here on
  };
  struct Account {
    std::int64_t initial = 0;
    std::vector<Pop> pops;                   // by completion
    std::vector<std::int64_t> push_middles;  // doubled, ascending
    std::vector<std::int64_t> pop_middles;
  };

  static void settle(Account& account, std::vector<std::int64_t> pushes_begun);

  std::vector<Account> accounts_;  // by value
  std::vector<Span> sightings_;    // of emptiness, by completion
};

}  // namespace faultrig
