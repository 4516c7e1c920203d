// Ways to the next read, for objects whose parts are added to and read together: banks.
//
// A read tells all balances, so the difference between them and the present ones is known before
// anything is placed, and only few of the many choices of open transfers add up to it. They are
// found by meeting in the middle: the sums of up to two transfers are sorted, and what is missing
// after two others is looked up. Sums are single numbers (sum_weights.hpp); should some add up by
// accident, the model refuses the read, and nothing is lost.
//
// These are only suggestions to a search that tries every order in the end. They cannot show that
// there is none: of reads that need five transfers or more they say nothing. read_to_read.hpp finds
// those too, but it overlooks transfers of unknown outcome that began long ago.
// Cost: for k open transfers k^2 log k once and the same for each read.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/linearizability/interval.hpp"

namespace faultrig {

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
