// A search from read to read, for objects whose parts are added to and read together: banks.
//
// Transfers commute, and a read tells all balances. So an order is a chain of reads, each with the
// set of transfers since the one before, and that set adds up to the difference between the two.
// Few of the 2^k sets of k open transfers do. They are found by meeting in the middle (Horowitz and
// Sahni 1974): the sums of all sets of one half are kept in a table, and what is missing after each
// set of the other half is looked up. Sums are single numbers (search_pruning.hpp): no order is
// missed by that, and the model verifies the one that is found.
//
// A configuration is what is placed after a read. Only transfers and reads that began before the
// first unplaced read ends can belong to the next link. As in search.hpp a read that fits at once
// is placed at once, and of equal transfers the first to end is taken. A set is left out where a
// part of it leads to the same read: the rest adds up to nothing, and can join the next link.
//
// Configurations with equally many reads compete. Those come first that used few transfers and kept
// close to the order of the middles of the intervals. The search follows two of them, and where all
// are stuck it goes back twice as far each time and follows twice as many. A first look at one
// takes in only the transfers that began first, and it waits for another. So all get their turn.
//
// It decides both ways while it looks at all that is open. It looks at 28 transfers for one link,
// of them the last 4 of unknown outcome; where it left out more, finding no order proves nothing.
// Cost: about 2^(k/2) for each configuration and open read.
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

class ReadToRead {
 public:
  // The object must have weights. Keeps references to the model and the intervals.
  ReadToRead(AnyModel& model, std::span<const Interval> intervals, SumWeights weights);

  // Goes on until it has taken so many steps in all. Nothing when it has come to its end without a
  // proof.
  std::optional<SearchResult> run(const SearchLimits& limits);
  std::uint64_t steps() const { return steps_; }

 private:
  static constexpr std::uint32_t none = SlotLayout::none;
  // A configuration; its number is that in seen_.
  struct Node {
    std::uint32_t parent;
    std::uint32_t read;       // the last one, an interval
    std::uint32_t transfers;  // before it: a bit for each of those that were open in the parent
  };
  struct Waiting {
    std::int64_t doubt = 0;    // the less, the sooner it is tried
    std::uint32_t placed = 0;  // certain operations
    std::uint32_t node = 0;
    std::uint32_t looks = 0;  // at it so far
    auto operator<=>(const Waiting&) const = default;
  };

  void go_to(std::uint32_t node);
  void find_open();
  void add_unknown_transfers();
  bool keep_first_transfers(std::size_t most);
  std::uint32_t ended_before(std::int64_t moment) const;
  std::int64_t last_begin(std::uint32_t transfers, std::uint32_t read) const;
  bool is_link(std::uint32_t transfers, std::uint32_t read) const;
  bool has_better_twin(std::uint32_t transfers, std::uint32_t read) const;
  void wait(std::size_t layer, const Waiting& waiting);
  void link(const Waiting& from, std::uint32_t transfers, std::uint32_t read);
  void link_all(const Waiting& from, std::uint64_t sum);
  void expand(const Waiting& from);
  bool go_back();

  std::vector<std::uint32_t> order_of(std::uint32_t node);
  std::size_t bytes() const;
  std::optional<SearchResult> finish(SearchEnd end);

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SumWeights weights_;
  std::vector<std::uint32_t> certain_;   // numbers of intervals, ascending
  std::vector<std::uint32_t> unknown_;   // the same
  std::vector<std::uint32_t> position_;  // of an interval in one of these two
  std::vector<std::uint32_t> rank_;      // of each certain one, by the middle of its interval
  std::vector<bool> is_read_;            // by interval
  SlotLayout layout_;
  SlotCursor cursor_;
  std::size_t unknown_words_;         // where in a configuration the bits of unknown_ start
  std::vector<std::uint64_t> words_;  // the configuration: frontier, slots, unknown ones

  ConfigurationStore seen_;
  std::vector<Node> nodes_;
  std::vector<std::vector<Waiting>> layers_;  // heaps, by the number of reads placed
  std::size_t layer_ = 0;                     // that is expanded
  std::size_t taken_ = 0;                     // from it, since the search came there
  std::size_t deepest_ = 0;                   // layer that has had a configuration
  std::size_t setbacks_ = 0;                  // since that grew
  std::uint32_t last_ = none;                 // the node with all reads placed
  std::uint32_t furthest_ = 0;                // the node with the latest deadline
  std::int64_t furthest_deadline_ = -1;
  bool has_left_out_ = false;
  std::uint64_t steps_ = 0;

  // The node that is being expanded:
  std::int64_t deadline_ = 0;             // when the first unplaced read ends
  std::int64_t horizon_ = 0;              // when the first ends of those that are not looked at
  std::vector<std::uint32_t> reads_;      // intervals
  std::vector<std::uint32_t> transfers_;  // intervals, ascending
  std::vector<std::uint32_t> twins_;      // of each: the equal ones that end earlier
  std::vector<std::uint32_t> links_;      // to one read, as far as they are found
  std::vector<std::uint64_t> first_sums_, second_sums_;  // by set, of the two halves
  std::vector<std::uint32_t> table_, next_in_table_;     // sets of the first half, by their sum
};

}  // namespace faultrig
