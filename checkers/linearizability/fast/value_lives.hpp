// The common part of checking a queue, stack or bag: it pairs each value's insertion with its
// removal, and deals soundly with unknown outcomes and values that are inserted twice.
//
// Everything here rests on one fact: dropping all operations on one value from a legal order leaves
// a legal order. (The remaining values come out in the same order, and an empty collection is still
// empty.) Hence:
//
// - An unknown insert of a value that was never removed is dropped. If the value was removed, the
//   insert happened before that removal.
// - An unknown remove took a value that no other operation removed, or nothing. So a violation
//   among values with known removals stands, and so does a linearization without that remove. In
//   any other case the algorithm cannot decide.
// - A value that is inserted more than once is dropped. A violation among the others stands, but a
//   linearization of the others proves nothing.
//
// A removal of a value nobody inserted, a second removal, and a removal that ends before the
// insertion begins are contradictions of their own. Cost: O(n log n), for ranking events.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"

namespace faultrig {

// The lifetime of one value. Times are ranks of events (event_ranks.hpp).
//
//        ins_begin        ins_end         rem_begin       rem_end
//            |---- insert ----|               |--- remove ---|
//                              ~~~~~~~~~~~~~~~
//                              certainly present, in the gaps ins_end+1 ... rem_begin
struct ValueLife {
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  std::uint32_t insert;  // positions in the history
  std::uint32_t remove;  // `none` if the value was never removed
  std::uint32_t insert_begin;
  std::uint32_t insert_end;    // the number of events if the outcome is unknown
  std::uint32_t remove_begin;  // like remove_end, the number of events if never removed
  std::uint32_t remove_end;

  bool is_removed() const { return remove != none; }
  // Returns whether the insert ends before the remove begins. If not, the two can take effect back
  // to back.
  bool is_certainly_present_sometime() const { return insert_end < remove_begin; }
};

// A removal that found the collection empty: its position in the history and its event ranks.
struct EmptySighting {
  std::uint32_t position;
  std::uint32_t begin;
  std::uint32_t end;
};

struct ValueLives {
  std::vector<ValueLife> lives;
  std::vector<EmptySighting> empties;
  std::uint32_t events = 0;
};

// An algorithm for lifetimes that are free of ambiguity. Its verdict is always applicable.
using DecideLives = FastVerdict (*)(const ValueLives& lives);

// Pairs up the operations and calls `decide`, twice if unknown outcomes require it. It applies only
// to insert, remove and saw_empty. Throws what `rank_events` throws.
FastVerdict decide_by_lives(std::span<const CollectionOperation> operations, DecideLives decide);

// Returns the positions of the operations that insert and remove these values.
std::vector<std::uint32_t> positions_of(std::span<const ValueLife> lives);

// Where a collection cannot be empty: the union of the gaps in which some value is certainly
// present. An operation that saw the collection empty must find a gap outside of it.
//
//     value 1   ----|~~~~~~~~~|----
//     value 2          ----|~~~~~~~~|----
//     covered        ===============            gaps; value 1 and 2 are the chain that covers them
//     saw empty        |---------|              contradicts values 1 and 2
//
// For a queue, stack or bag, any such gap will do, and procedures.hpp says why. (The pattern is
// VWit of Henzinger, Sezgin and Vafeiadis 2013, section 4, and of Bouajjani, Emmi, Enea and Hamza
// 2015.) Cost: O(n + events) to build, and O(log n) for each query. Implemented in
// certain_cover.cpp.
class CertainCover {
 public:
  // An inclusive range of gaps.
  struct Range {
    std::uint32_t first;
    std::uint32_t last;
  };

  // `lives` must outlive this.
  CertainCover(std::span<const ValueLife> lives, std::uint32_t events);

  // Returns the maximal covered ranges, ascending.
  std::span<const Range> ranges() const { return ranges_; }
  // Returns the first gap between events in `within` at which the collection may be empty, or
  // nullopt if some value is certainly present in each.
  std::optional<std::uint32_t> first_uncovered(Range within) const;
  // Returns the fewest lives that cover `range`, in order of insertion. The range must be covered.
  std::vector<ValueLife> chain(Range range) const;

 private:
  std::span<const ValueLife> lives_;
  std::vector<std::uint32_t> starts_;   // first covered gaps of the certain presences, ascending
  std::vector<std::uint32_t> longest_;  // for each prefix of starts_, the life that ends last
  std::vector<Range> ranges_;
};

// An uncovered gap for every empty removal, or the violation if one of them has none.
struct EmptyGaps {
  std::vector<std::uint32_t> gaps;  // parallel to ValueLives::empties
  std::optional<FastVerdict> contradiction;
};
// Chooses a linearization point (a gap between events) for each removal that found the collection
// empty. The result holds a violation if the collection cannot have been empty during one.
EmptyGaps place_empties(const ValueLives& lives, const CertainCover& cover);

}  // namespace faultrig
