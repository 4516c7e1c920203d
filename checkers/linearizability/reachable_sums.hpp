// Reads of a counter that can no longer be explained, seen before it is their turn.
//
// Until a read ends, the counter can rise by no more than the positive additions that are not
// placed and begin by then, and fall by no more than the negative ones. Where an open read saw
// something beyond, no order goes on from here. So a search finds out at once that it spent an
// addition too early. Additions of unknown outcome always count as not placed.
//
// Cost: for each configuration what may come next, and one binary search.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/linearizability/interval.hpp"

namespace faultrig {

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

}  // namespace faultrig
