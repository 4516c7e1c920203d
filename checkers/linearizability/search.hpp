// The general linearizability search, which works for any model.
//
// Wing and Gong 1993 ("Testing and verifying concurrent objects") with the memoisation of Lowe
// 2017 ("Testing for linearizability", sections 3 and 4), over configurations of which none is
// entered twice. A configuration is (frontier, which operations in flight there are placed, how
// many unknown operations of each group were used, state); the frontier is the earliest completion
// whose operation is not placed, and only operations invoked before it may come next.
//
// The search is best-first (search_score.hpp), so it soon abandons an early mistake. It reports a
// violation only after it has expanded every configuration. If a read's result shows which
// operations must precede it, those are also tried together (search_pruning.hpp).
//
// These reductions apply, and a property test compares each with brute force:
// - A pure operation that is legal now is placed now. That constrains nothing, and later it might
//   be illegal.
// - Among equal candidates, only the first to end is tried. An order that takes another one first
//   can swap the two, since both have begun and the other ends later. An unknown one never ends.
// - An unknown operation is placed only if the next one depends on it. If a blind write or nothing
//   follows it, the order is also legal without it.
// - If the model remembers only the last write, unknown operations that nothing could observe are
//   dropped. Equal ones are used in order of invocation (search_pruning.hpp).
// - A configuration is dropped if a read needs a value that can no longer be written, or a sum that
//   a counter can no longer reach (search_pruning.hpp).
// - A list must be a prefix or an extension of the longest read.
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
#include "checkers/linearizability/search_score.hpp"

namespace faultrig {

class Search {
 public:
  // Keeps references to the model and the intervals. Results refer to intervals by index. With a
  // limited `pending_window`, finding no linearization proves nothing.
  Search(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits,
         PendingWindow pending_window = {});

  SearchResult run();
  // Resumes the search after `run` with new limits. The steps taken so far count against them.
  SearchResult resume(const SearchLimits& limits);

 private:
  static constexpr std::uint32_t none = SlotLayout::none;
  // Something that may come next: a certain operation, or the next one of a group.
  struct Candidate {
    std::uint32_t certain;  // none for a group
    std::uint32_t group;
    ModelState state;  // afterwards
  };
  // A visited configuration, with the same index as in seen_.
  struct Node {
    std::uint32_t parent;
    // The end of the range of placed_ that leads from the parent to this node. The range begins at
    // the previous node's end.
    std::uint32_t placed_end;
    std::int32_t score;
  };

  // Returns the operation with this index among those that completed with ok.
  const Interval& certain(std::uint32_t number) const { return intervals_[certain_[number]]; }
  // Returns whether the current linearization includes every operation that completed with ok.
  bool is_done() const { return cursor_.is_done(); }
  // Returns the earliest completion of an unplaced operation.
  std::int64_t deadline() const { return certain(cursor_.due()).completed_at; }
  ModelState state() const { return static_cast<ModelState>(words_[0]); }
  // Stores the frontier and `state` in the configuration's first word.
  void set_head(ModelState state) { words_[0] = ((cursor_.at() + 1) << 32) | state; }
  // Returns the certain operation in this slot if it may come next, or `none`.
  std::uint32_t open_in(std::uint32_t slot) const {
    const std::uint32_t number = cursor_.unplaced_in(slot, words_.data() + 1);
    return number == none || certain(number).invoked_at > deadline() ? none : number;
  }
  // Returns whether an equal operation that ends earlier is tried instead of this one.
  bool has_better_twin(std::uint32_t number);
  // Returns the entry that names the first to complete among the candidates with the same command
  // as this operation. The entry may be `none`.
  std::uint32_t& first_like(std::uint32_t number) {
    return first_to_end_[kinds_.of[certain_[number]]];
  }
  // Returns the next unknown operation of a group if it may come next, or `none`.
  std::uint32_t open_of(std::uint32_t group) const;

  // Stores the longest list that any read returned in `longest_read_`, for pruning.
  void find_longest_read();
  // Returns the state after the interval without placing it; nullopt if it is illegal or pruned.
  std::optional<ModelState> step(const Interval& interval);
  // Appends an ok operation to the current linearization, and makes `after` the model's state.
  void place(std::uint32_t number, ModelState after);
  // Appends to the linearization every read-only operation that may come next and is legal, until
  // none is left.
  void place_pure_operations();
  // Restores the node's saved configuration and score as the current ones.
  void go_to(std::uint32_t node);

  // Marks a state as needed by an operation that may come next, so that indeterminate operations
  // which produce it are tried.
  void want(ModelState state);
  // Marks the states that some open operation needs; an unknown one is tried only to reach those.
  void note_wanted();
  // Returns whether some operation that may come next could need this state (see `note_wanted`).
  bool is_wanted(ModelState state) const {
    return any_wanted_ || (state < wanted_.size() && wanted_[state] == wanted_stamp_);
  }
  // Records in `first_to_end_`, for each distinct command, the ok operation that completes first
  // among those that may come next.
  void find_first_to_end();
  // Fills `candidates_` with the legal mutations that are worth trying next, and their next states.
  void collect_candidates();
  // Appends the candidate to the linearization, and then the reads that become legal. The score
  // drops by `choice` unless the candidate is the remaining operation that completes first.
  void apply(const Candidate& candidate, std::int32_t choice);
  // Returns whether an open read can no longer be satisfied (search_pruning.hpp).
  bool is_hopeless();
  // Marks the indeterminate operations whose pending window has closed as used, without applying
  // them, so that they never take effect on this branch.
  void skip_expired_unknown();
  // Queues the current configuration as a child of `parent`, unless it is visited or a dead end.
  void enter(std::uint32_t parent);
  // Queues the node's successors: one for each operation worth trying next and, in a bank, one for
  // each suggested set of transfers.
  void expand(std::uint32_t node);
  // Queues a child for each set of transfers that `transfer_hints_` suggests for an open read.
  void go_to_reads(std::uint32_t node, std::int32_t choice);
  // Appends the transfers to the linearization. Returns false, without undoing the earlier
  // transfers, if the model rejects one.
  bool place_transfers(const TransferHints::TransferSet& way, std::int32_t choice);

  // Returns the linearization prefix that leads to the node, as indices of intervals.
  std::vector<std::uint32_t> order_of(std::uint32_t node) const;
  // Charges steps for other work than the model's: scanning for candidates and building states.
  void count_work();
  std::size_t bytes() const;
  // Builds the result, with the linearization or else the prefix that got furthest.
  SearchResult finish(SearchEnd end);

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  PendingWindow pending_window_;
  std::vector<std::uint32_t> certain_;  // numbers of the certain intervals
  std::vector<UnknownGroup> groups_;
  CommandKinds kinds_;
  SearchScore scoring_;
  TransferHints transfer_hints_;
  NeededValues needed_values_;
  ReachableSums reachable_sums_;
  SlotLayout layout_;
  PackedCounters counters_;
  std::size_t group_words_;                      // where in a configuration the counters start
  std::span<const std::uint32_t> longest_read_;  // for a list, the longest value read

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

  std::vector<Candidate> candidates_;  // for the node being expanded
  std::vector<std::uint32_t> open_;    // intervals, for needed_values_ and transfer_hints_
  std::vector<TransferHints::TransferSet> transfer_sets_;
  std::vector<std::uint32_t> first_to_end_;  // by kind, of those that may come next; or none
  std::vector<std::uint64_t> wanted_;        // by state; wanted_stamp_ if a candidate needs it
  std::uint64_t wanted_stamp_ = 0;
  bool any_wanted_ = false;

  std::uint64_t steps_ = 0;
  std::size_t counted_bytes_;  // the model's memory that has already been charged to steps_
};

}  // namespace faultrig
