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

// Operations that do the same, by number: two of one kind change places in any order that keeps
// real time, so that searches need not try both. Cost: O(n) hashing.

struct CommandKinds {
  std::vector<std::uint32_t> of;  // each interval's kind
  std::uint32_t count = 0;

  explicit CommandKinds(std::span<const Interval> intervals);
};

// Detects early that a later response can no longer be explained.
//
// Where several registers are read and written together, an operation that saw another value than
// the one that is there needs somebody to write it again: one who is not placed and begins before
// the operation ends. Where there is none, no order goes on from here. So a search finds out at
// once that it wrote over what somebody still had to see.
//
// An operation of unknown outcome counts as somebody who may always write: that it writes but once
// is not looked at. Cost: for each configuration the reads and writes of what may come next.

class NeededValues {
 public:
  NeededValues(const AnyModel& model, std::span<const Interval> intervals);

  // False for an object that is no such one.
  bool is_of_use() const { return !begin_.empty(); }
  // `open`: all certain operations that are not placed and began before `deadline`, by which the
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
  bool is_written_later(const Access& seen, std::int64_t from, std::int64_t until) const;

  const AnyModel& model_;
  std::span<const Interval> intervals_;
  std::vector<std::uint32_t> begin_;  // of each interval's accesses
  std::vector<Access> accesses_;
  // By number of the pair:
  std::vector<std::int64_t> values_;
  std::vector<std::vector<std::int64_t>> writers_;  // when the certain ones began, ascending
  std::vector<std::int64_t> unknown_writer_;        // when the first one began
  std::vector<std::uint32_t> open_writer_;          // the stamp of when one was open
  std::uint32_t stamp_ = 0;
};

// Detects early that a later read of a counter can no longer be explained.
//
// Until a read ends, the counter can rise by no more than the positive additions that are not
// placed and begin by then, and fall by no more than the negative ones. Where an open read saw
// something beyond, no order goes on from here. So a search finds out at once that it spent an
// addition too early. Additions of unknown outcome always count as not placed.
//
// Cost: for each configuration what may come next, and one binary search.

class ReachableSums {
 public:
  ReachableSums(const AnyModel& model, std::span<const Interval> intervals);

  // False for an object that is no counter, and where sums might wrap round.
  bool is_of_use() const { return !until_.empty(); }
  // `open`: all certain operations that are not placed and began before `deadline`.
  bool can_be_reached(std::int64_t sum, std::span<const std::uint32_t> open,
                      std::int64_t deadline) const;

 private:
  struct Range {
    std::int64_t down = 0;
    std::int64_t up = 0;
    void add(std::int64_t amount) { (amount < 0 ? down : up) += amount; }
  };
  struct Effect {
    bool is_read;
    std::int64_t amount;       // seen or added
    std::size_t begun_by_end;  // how many intervals
  };
  std::size_t begun_by(std::int64_t moment) const;

  std::span<const Interval> intervals_;
  std::vector<Effect> effects_;
  std::vector<Range> until_;          // of the first so many intervals
  std::vector<Range> certain_until_;  // of the certain ones among them
};

// Balances of several accounts as one number: each times a random weight of its account, modulo
// 2^64. Where transfers lead from some balances to others, their numbers add up to the difference.
// The converse fails only by rare accident. Cost: one pass over all accesses.

struct SumWeights {
  std::uint64_t initial = 0;
  std::vector<std::uint64_t> of;  // each interval: what it adds, or saw
};

// Nothing unless the object is made of several sums: a single one is reached in any number of ways.
std::optional<SumWeights> sum_weights(const AnyModel& model, std::span<const Interval> intervals);

// Which operations of unknown outcome the search has to think about, and which are the same to it.
//
// Unknown operations of one command differ only in when they were invoked, so that an order may
// use them in order of invocation: the search counts how many of a group it used (search.hpp).
// Where the model remembers only the last write, an unknown write that nobody could notice is
// dropped: an order with it is an order without it.
//
// Cost: the number of unknown operations times that of distinct commands among them.

// Unknown operations of one command, in order of invocation.
struct UnknownGroup {
  AnyModel::Command command;
  std::vector<std::uint32_t> intervals;  // their numbers
};

// Those that somebody could notice.
std::vector<UnknownGroup> noticeable_groups(const AnyModel& model,
                                            std::span<const Interval> intervals);

// Ways to the next read, for objects whose parts are added to and read together: banks.
//
// A read tells all balances, so the difference between them and the present ones is known before
// anything is placed, and only few of the many choices of open transfers add up to it. They are
// found by meeting in the middle: the sums of up to two transfers are sorted, and what is missing
// after two others is looked up. Sums are single numbers; should some add up by
// accident, the model refuses the read, and nothing is lost.
//
// These are only suggestions to a search that tries every order in the end. They cannot show that
// there is none: of reads that need five transfers or more they say nothing. read_to_read.hpp finds
// those too, but it overlooks transfers of unknown outcome that began long ago.
// Cost: for k open transfers k^2 log k once and the same for each read.

class TowardsReads {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};
  // A choice of open operations. Unused places are `none`.
  using Way = std::array<std::uint32_t, 4>;

  TowardsReads(const AnyModel& model, std::span<const Interval> intervals);

  // False for an object that is no such one.
  bool is_of_use() const { return !weight_of_.empty(); }
  // How a state differs from the first: kept for states as the search meets them.
  void note(ModelState before, ModelState after, std::uint32_t interval);

  // What may come next: numbers of intervals that change something, the certain ones first.
  void open(std::span<const std::uint32_t> intervals, std::size_t certain);
  // Appends the shortest ways from a state to what this read saw.
  void add_ways(ModelState state, std::uint32_t read, std::vector<Way>& ways) const;
  // What was looked through for it.
  std::size_t pairs() const { return pairs_.size(); }

 private:
  struct Pair {
    std::uint64_t sum;
    std::uint32_t first;
    std::uint32_t second;
  };
  std::span<const Pair> pairs_with(std::uint64_t sum) const;

  std::vector<std::uint64_t> weight_of_;    // of an interval: what it adds, or saw
  std::vector<std::uint64_t> weight_then_;  // of a state
  std::vector<std::uint32_t> open_;
  std::size_t certain_ = 0;  // of open_
  std::vector<Pair> pairs_;  // of certain ones, or one alone; sorted
};

}  // namespace faultrig
