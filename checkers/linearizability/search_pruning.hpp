// What the general search (search.hpp) uses to skip configurations and to choose its next step.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// Groups operations with equal commands into numbered kinds. Two of a kind are interchangeable as
// far as real time allows, so a search need not try both. Cost: O(n) hashing.
struct CommandKinds {
  std::vector<std::uint32_t> of;  // each interval's kind
  std::uint32_t count = 0;

  explicit CommandKinds(std::span<const Interval> intervals);
};

// Detects early that a value was overwritten although a later read still needs it. This applies to
// several registers that are read and written together.
//
// An operation that read a value other than the current one needs an unplaced writer of that value
// that begins before the operation ends. Without one, the configuration is a dead end. An unknown
// write always counts as available, even if it has been used. Cost for each configuration: the
// reads and writes of the operations that may come next.
class NeededValues {
 public:
  NeededValues(const AnyModel& model, std::span<const Interval> intervals);

  // Returns whether this test applies to the object.
  bool is_applicable() const { return !begin_.empty(); }
  // Returns whether every value that the `open` operations read is current or can still be written.
  // `open` holds all unplaced certain operations that began before `deadline`, which is when the
  // first of them ends.
  bool can_be_written(ModelState state, std::span<const std::uint32_t> open, std::int64_t deadline);

 private:
  struct Access {
    std::uint32_t part;
    std::uint32_t value;  // a number for the pair of part and value
    bool is_write;
  };
  std::span<const Access> accesses_of(std::uint32_t interval) const {
    return std::span(accesses_).subspan(begin_[interval], begin_[interval + 1] - begin_[interval]);
  }
  // Returns whether a certain write of the value begins between the two times, or an unknown one
  // before `until`.
  bool is_written_later(const Access& seen, std::int64_t from, std::int64_t until) const;

  const AnyModel& model_;
  std::span<const Interval> intervals_;
  std::vector<std::uint32_t> begin_;  // each interval's start in accesses_
  std::vector<Access> accesses_;
  // These are indexed by Access::value.
  std::vector<std::int64_t> values_;
  std::vector<std::vector<std::int64_t>> writers_;  // when the certain ones began, ascending
  std::vector<std::int64_t> unknown_writer_;        // when the first one began
  std::vector<std::uint32_t> open_writer_;          // stamp_ if an open operation writes it
  std::uint32_t stamp_ = 0;
};

// Detects early that a later read of a counter can no longer be explained.
//
// Until a read ends, the counter can rise by at most the unplaced positive additions that begin by
// then, and fall by at most the negative ones. If an open read lies outside that range, the search
// has used an addition too early, and the configuration is a dead end. Unknown additions always
// count as unplaced.
//
// Cost for each configuration: the operations that may come next, and one binary search.
class ReachableSums {
 public:
  ReachableSums(const AnyModel& model, std::span<const Interval> intervals);

  // Returns whether this test applies: the object is a counter, and its sums cannot overflow.
  bool is_applicable() const { return !until_.empty(); }
  // Returns whether every read in `open` is still within reach of `sum`. `open` holds all unplaced
  // certain operations that began before `deadline`.
  bool can_be_reached(std::int64_t sum, std::span<const std::uint32_t> open,
                      std::int64_t deadline) const;

 private:
  struct Range {
    std::int64_t down = 0;
    std::int64_t up = 0;
    // Adds a negative amount to the lower bound, and any other to the upper bound.
    void add(std::int64_t amount) { (amount < 0 ? down : up) += amount; }
  };
  struct Effect {
    bool is_read;
    std::int64_t amount;       // seen or added
    std::size_t begun_by_end;  // the number of intervals that begin before this one ends
  };
  // Returns how many intervals were invoked at or before `moment`.
  std::size_t begun_by(std::int64_t moment) const;

  std::span<const Interval> intervals_;
  std::vector<Effect> effects_;
  std::vector<Range> until_;          // prefix sums over the intervals
  std::vector<Range> certain_until_;  // the same, counting only the certain ones
};

// A linear hash of a bank's balances: the sum of each balance times a random weight of its account,
// modulo 2^64. If some transfers lead from one state to another, their hashes add up to the
// difference. The converse fails only in a rare collision. Cost: one pass over all accesses.
struct SumWeights {
  std::uint64_t initial = 0;
  std::vector<std::uint64_t> of;  // for each interval, the hash of what it adds or read
};

// Computes linear hashes of a bank's initial balances, and of what each operation adds or reads.
// Returns nullopt unless the object consists of several sums. With only one, too many sets of
// additions lead to the same value.
std::optional<SumWeights> sum_weights(const AnyModel& model, std::span<const Interval> intervals);

// Operations with an unknown outcome and the same command, in order of invocation. They differ only
// in when they began, so the search uses them in that order and just counts how many it has used.
struct UnknownGroup {
  AnyModel::Command command;
  std::vector<std::uint32_t> intervals;  // their indices
};

// Groups the unknown operations. If the model remembers only the last write, it drops those whose
// value no operation may have seen. Cost: the number of unknown operations times the number of
// distinct commands among them.
std::vector<UnknownGroup> observable_unknown_groups(const AnyModel& model,
                                                    std::span<const Interval> intervals);

// Suggests sets of transfers that lead from the current state of a bank to the result of a read.
//
// A read shows all balances, so the difference from the current ones is known in advance, and few
// sets of open transfers add up to it. They are found by meeting in the middle: the sums of up to
// two transfers are sorted, and the remainder after two others is looked up. Sums are hashes
// (SumWeights). A collision is harmless, since the model then rejects the read.
//
// These are only hints for a search that tries every order in the end. They miss reads that need
// five transfers or more. read_to_read.hpp finds those too, but overlooks unknown transfers that
// began long ago. Cost for k open transfers: k^2 log k once, and the same for each read.
class TransferHints {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};
  // Up to four transfers, as indices of intervals. Unused entries are `none`.
  using TransferSet = std::array<std::uint32_t, 4>;

  TransferHints(const AnyModel& model, std::span<const Interval> intervals);

  // Returns whether the object consists of several sums, as this class requires.
  bool is_applicable() const { return !weight_of_.empty(); }
  // Records the hash of the state `after`, which the search reached from `before` by `interval`.
  void record_step(ModelState before, ModelState after, std::uint32_t interval);

  // Sets the transfers that may come next. The first `certain` of them are the certain ones.
  void set_open_transfers(std::span<const std::uint32_t> intervals, std::size_t certain);
  // Appends to `ways` the smallest sets of those transfers that lead from `state` to what `read`
  // returned.
  void add_transfer_sets(ModelState state, std::uint32_t read,
                         std::vector<TransferSet>& ways) const;
  // Returns the size of the table of sums, as a measure of the work for each read.
  std::size_t pairs() const { return pairs_.size(); }

 private:
  struct Pair {
    std::uint64_t sum;
    std::uint32_t first;
    std::uint32_t second;
  };
  // Returns the sets of one or two candidate transfers whose hashes add up to `sum`.
  std::span<const Pair> pairs_with(std::uint64_t sum) const;

  std::vector<std::uint64_t> weight_of_;    // for each interval, the hash of what it adds or read
  std::vector<std::uint64_t> weight_then_;  // each state's hash
  std::vector<std::uint32_t> open_;
  std::size_t certain_ = 0;  // how many of open_ are certain
  std::vector<Pair> pairs_;  // all sets of one or two certain transfers, sorted by sum
};

}  // namespace faultrig
