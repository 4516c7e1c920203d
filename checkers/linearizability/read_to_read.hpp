// A search from read to read, for objects whose parts are added to and read together: banks.
//
// Transfers commute, and a read shows all balances. So a linearization is a chain of links, each a
// set of transfers followed by a read, where the set adds up to the difference from the previous
// read. Few of the 2^k subsets of k open transfers do. They are found by meeting in the middle
// (Horowitz and Sahni 1974): the subset sums of one half go into a table, where the remainder of
// each subset of the other half is looked up. Balances are hashed to one number (SumWeights). That
// misses no order, and the model verifies the one that is found.
//
// A configuration is the set of operations placed up to a read. The next link can use only
// operations that began before the first unplaced read ends. As in search.hpp, a read that fits is
// placed at once, and among equal transfers the first to end is taken. A set is skipped if a subset
// leads to the same read, since the rest sums to zero and can join the next link.
//
// Configurations with the same number of reads form a layer, which prefers those that used few
// transfers and stayed close to the order of the intervals' midpoints. The search follows two in
// each layer. Whenever all are stuck, it backs up twice as far and follows twice as many. An
// expansion considers only the earliest transfers at first, and requeues the configuration for the
// rest, so every choice is eventually tried.
//
// A link considers at most 28 transfers, including the last 4 with unknown outcomes. If more were
// open, finding no order proves nothing; otherwise the search is exact. Cost: about 2^(k/2) for
// each configuration and open read.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/configuration_store.hpp"
#include "checkers/linearizability/search_pruning.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

class ReadToReadSearch {
 public:
  // `weights` comes from `sum_weights`. Keeps references to the model and the intervals.
  ReadToReadSearch(AnyModel& model, std::span<const Interval> intervals, SumWeights weights);

  // Runs or resumes the search; steps of earlier calls count against the limits. Returns nullopt if
  // it has finished without proving anything.
  std::optional<SearchResult> run(const SearchLimits& limits);
  std::uint64_t steps() const { return steps_; }

 private:
  static constexpr std::uint32_t none = SlotLayout::none;
  // A configuration, with the same index as in seen_.
  struct Node {
    std::uint32_t parent;
    std::uint32_t read;       // the interval of the last read placed
    std::uint32_t transfers;  // those before that read, as a bit set of the parent's open ones
  };
  // A node that is queued for expansion.
  struct Waiting {
    std::int64_t penalty = 0;  // lower values are expanded first
    std::uint32_t placed = 0;  // the number of certain operations placed
    std::uint32_t node = 0;
    std::uint32_t expansions = 0;  // how often it has been expanded
    auto operator<=>(const Waiting&) const = default;
  };

  // Restores the node's saved configuration as the current one.
  void go_to(std::uint32_t node);
  // Collects the reads and transfers that may be linearized up to the next read, and sets
  // `deadline_` to the earliest completion of a remaining read. There must be such a read.
  void find_open();
  // Adds to `transfers_` the last few unused indeterminate transfers that began by `deadline_`. If
  // there are more, it records that the search is no longer exhaustive.
  void add_unknown_transfers();
  // Truncates `transfers_` to `most`, lowering `horizon_`. Returns true if none was dropped.
  bool keep_first_transfers(std::size_t most);
  // Returns the bit set of the open transfers that completed before `moment`.
  std::uint32_t ended_before(std::int64_t moment) const;
  // Returns the latest invocation among the read and the bit set `transfers`.
  std::int64_t last_begin(std::uint32_t transfers, std::uint32_t read) const;
  // Returns whether real time allows these transfers and then the read to come next; ignores sums.
  bool is_link(std::uint32_t transfers, std::uint32_t read) const;
  // Returns whether an equal transfer that ends earlier could replace one in the set.
  bool has_better_twin(std::uint32_t transfers, std::uint32_t read) const;
  // Queues a node for expansion; it does not block.
  void wait(std::size_t layer, const Waiting& waiting);
  // Places the transfers and then the read, and queues the resulting configuration if it is new.
  void link(const Waiting& from, std::uint32_t transfers, std::uint32_t read);
  // Finds the sets of transfers that lead from the balances with the hash `sum` to the result of a
  // read that may come next, and queues a successor of `from` for each that is worth trying.
  void link_all(const Waiting& from, std::uint64_t sum);
  // Queues the node's successors, each of which adds some transfers and one read. If it considered
  // only some of the transfers, it may queue the node again to try more.
  void expand(const Waiting& from);
  // Backs up to an earlier layer. Returns false once no layer has a node left.
  bool backtrack();

  // Returns the linearization prefix that leads to the node, as indices of intervals. It overwrites
  // the current configuration.
  std::vector<std::uint32_t> order_of(std::uint32_t node);
  std::size_t bytes() const;
  // Builds the result. Returns nullopt if it would prove nothing: the search found no order but
  // skipped some choices, or the model rejects the order that it found.
  std::optional<SearchResult> finish(SearchEnd end);

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SumWeights weights_;
  std::vector<std::uint32_t> certain_;   // the indices of the certain intervals, ascending
  std::vector<std::uint32_t> unknown_;   // the indices of the unknown intervals, ascending
  std::vector<std::uint32_t> position_;  // each interval's index in certain_ or unknown_
  std::vector<std::uint32_t> rank_;      // each certain interval's rank by its midpoint
  std::vector<bool> is_read_;            // by interval
  SlotLayout layout_;
  SlotCursor cursor_;
  std::size_t unknown_words_;         // where in a configuration the bits of unknown_ start
  std::vector<std::uint64_t> words_;  // the configuration: frontier, slots, unknown ones

  ConfigurationStore seen_;
  std::vector<Node> nodes_;
  std::vector<std::vector<Waiting>> layers_;  // heaps, by the number of reads placed
  std::size_t layer_ = 0;                     // the layer being expanded
  std::size_t taken_ = 0;                     // nodes taken from it during this visit
  std::size_t deepest_ = 0;                   // the deepest layer reached
  std::size_t setbacks_ = 0;                  // backtracks since deepest_ last grew
  std::uint32_t last_ = none;                 // the node with all reads placed
  std::uint32_t furthest_ = 0;                // the node with the latest deadline
  std::int64_t furthest_deadline_ = -1;
  bool has_left_out_ = false;  // whether some choice was skipped
  std::uint64_t steps_ = 0;

  // The node that is being expanded:
  std::int64_t deadline_ = 0;             // when the first unplaced read ends
  std::int64_t horizon_ = 0;              // the earliest end of a transfer that is not considered
  std::vector<std::uint32_t> reads_;      // intervals
  std::vector<std::uint32_t> transfers_;  // intervals, ascending
  std::vector<std::uint32_t> twins_;      // for each transfer, the equal ones that end earlier
  std::vector<std::uint32_t> links_;      // the sets found so far that lead to the current read
  std::vector<std::uint64_t> first_sums_, second_sums_;  // the subset sums of the two halves
  std::vector<std::uint32_t> table_, next_in_table_;     // sets of the first half, by their sum
};

}  // namespace faultrig
