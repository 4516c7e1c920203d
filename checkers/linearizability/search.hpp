// Is there an order of these operations, within their intervals, that the model allows?
//
// Wing and Gong 1993 ("Testing and verifying concurrent objects") with the memoisation of Lowe
// 2017 ("Testing for linearizability", sections 3 and 4), over configurations of which none is
// entered twice. A configuration is (frontier, which operations in flight there are placed, how
// many unknown operations of each group were used, state); the frontier is the earliest completion
// whose operation is not placed, and only operations invoked before it may come next.
//
// The most promising configuration is next (configuration_store.hpp says which that is), so that an
// early mistake is left soon. Every one gets its turn before the search says that there is no
// order.
//
// Where the answer of a read says what has to come before it, the ways there are tried beside
// single operations (search_pruning.hpp).
//
// Reductions, each kept honest by a property test against brute force:
// - An operation that changes nothing and is possible now is placed now: it could only be placed
//   in the same state or be refused later, and placing it constrains nothing.
// - Of equal operations that may come next only the first to end is tried: where the other comes
//   next and this one later, the two may change places, since both have begun and the other ends
//   later still. An unknown one never ends.
// - An unknown operation is placed only where the next one depends on it: an order in which a
//   blind write or nothing follows it is as good without it.
// - Where only the last write is remembered, unknown operations are dropped when nobody could
//   notice them; equal ones are used in order of invocation (search_pruning.hpp).
// - Where a value was seen that nobody can write any more, there is no order (search_pruning.hpp).
// - Nor where a counter cannot get to what a read saw (search_pruning.hpp).
// - A list that is no beginning of the longest read, and does not continue it either, never becomes
//   what that read saw.
//
// Cost: exponential in the number of operations that overlap, at worst; linear where few do.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/configuration_store.hpp"
#include "checkers/linearizability/layout.hpp"
#include "checkers/linearizability/pending_window.hpp"
#include "checkers/linearizability/search_pruning.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

class Search {
 public:
  // Keeps references to the model and the intervals; results speak of the intervals' numbers.
  // With `pending_window` (pending_window.hpp) finding no order proves nothing.
  Search(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits,
         PendingWindow pending_window = {});

  SearchResult run();
  // Within other limits, from where it has ended; the steps so far count.
  SearchResult go_on(const SearchLimits& limits);

 private:
  static constexpr std::uint32_t none = SlotLayout::none;
  // Something that may come next: a certain operation, or the next one of a group.
  struct Candidate {
    std::uint32_t certain;  // none for a group
    std::uint32_t group;
    ModelState state;  // afterwards
  };
  // A configuration that was entered; its number is that in seen_.
  struct Node {
    std::uint32_t parent;
    std::uint32_t placed_end;  // in placed_: what was placed on the way here begins with the node's
                               // predecessor's end
    std::int32_t score;
  };

  const Interval& certain(std::uint32_t number) const { return intervals_[certain_[number]]; }
  bool is_done() const { return cursor_.is_done(); }
  std::int64_t deadline() const { return certain(cursor_.due()).completed_at; }
  ModelState state() const { return static_cast<ModelState>(words_[0]); }
  void set_head(ModelState state) { words_[0] = ((cursor_.at() + 1) << 32) | state; }
  // The certain operation in this slot if it may come next, or none.
  std::uint32_t open_in(std::uint32_t slot) const {
    const std::uint32_t number = cursor_.left_in(slot, words_.data() + 1);
    return number == none || certain(number).invoked_at > deadline() ? none : number;
  }
  bool has_better_twin(std::uint32_t number);
  std::uint32_t& first_like(std::uint32_t number) {
    return first_to_end_[kinds_.of[certain_[number]]];
  }
  // The next unknown operation of a group if it may come next, or none.
  std::uint32_t open_of(std::uint32_t group) const;

  void find_longest_read();
  std::optional<ModelState> step(const Interval& interval);
  void place(std::uint32_t number, ModelState after);
  void place_what_changes_nothing();
  void go_to(std::uint32_t node);

  void want(ModelState state);
  void note_wanted();
  bool is_wanted(ModelState state) const {
    return any_wanted_ || (state < wanted_.size() && wanted_[state] == wanted_stamp_);
  }
  void find_first_to_end();
  void collect_candidates();
  void apply(const Candidate& candidate, std::int32_t choice);
  bool is_hopeless();
  void pass_over_old_unknown();
  void enter(std::uint32_t parent);
  void expand(std::uint32_t node);
  void go_to_reads(std::uint32_t node, std::int32_t choice);
  bool place_way(const TowardsReads::Way& way, std::int32_t choice);

  std::vector<std::uint32_t> order_of(std::uint32_t node) const;
  // Work beyond the steps of the model: places looked through for candidates, states built.
  void count_work();
  std::size_t bytes() const;
  SearchResult finish(SearchEnd end);

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  PendingWindow pending_window_;
  std::vector<std::uint32_t> certain_;  // numbers of the certain intervals
  std::vector<UnknownGroup> groups_;
  CommandKinds kinds_;
  Surprise surprise_;
  TowardsReads towards_reads_;
  NeededValues needed_values_;
  ReachableSums reachable_sums_;
  SlotLayout layout_;
  PackedCounters counters_;
  std::size_t group_words_;                      // where in a configuration the counters start
  std::span<const std::uint32_t> longest_read_;  // of a list

  std::vector<std::uint64_t> words_;  // the configuration: frontier and state, slots, counters
  SlotCursor cursor_;
  std::int32_t score_ = 0;

  ConfigurationStore seen_;
  std::vector<Node> nodes_;
  std::vector<std::uint32_t> placed_;   // numbers of intervals, node after node
  std::vector<std::uint64_t> waiting_;  // a heap of nodes to expand: score, number
  std::uint32_t last_ = none;           // the node with everything placed
  std::uint32_t furthest_ = 0;          // the node with the largest frontier
  std::size_t furthest_frontier_ = 0;   // in layout_.by_completion

  std::vector<Candidate> candidates_;  // of the node that is expanded
  std::vector<std::uint32_t> open_;    // intervals, for needed_values_ and towards_reads_
  std::vector<TowardsReads::Way> ways_;
  std::vector<std::uint32_t> first_to_end_;  // by kind, of those that may come next; or none
  std::vector<std::uint64_t> wanted_;        // by state: the stamp of who asked last
  std::uint64_t wanted_stamp_ = 0;
  bool any_wanted_ = false;

  std::uint64_t steps_ = 0;
  std::size_t counted_bytes_;  // of the model, in steps_
};

}  // namespace faultrig
