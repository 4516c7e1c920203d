// The latest positions that one node has logged. Replicas of one log pass through the same
// positions, unlike numbers that each node counts for itself, such as the size of a file.
//
// Cost: constant for each position. A comparison is linear in the positions that are kept.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <deque>

namespace faultrig {

class PositionTrail {
 public:
  // Appends a position, after discarding the earlier ones that are not below it.
  void take(std::int64_t position) {
    while (!positions_.empty() && positions_.back() >= position) positions_.pop_back();
    positions_.push_back(position);
    if (positions_.size() > max_positions) positions_.pop_front();
  }

  // Returns whether the two nodes seem to count different things: the other has logged about as
  // many positions in the range of our latest ones, but shares less than half of them. If either
  // node skips positions, they need not share any.
  bool is_apart_from(const PositionTrail& other) const {
    if (std::ssize(positions_) < compared_positions) return false;
    const auto ours = positions_.end() - compared_positions;
    const auto begin = std::ranges::lower_bound(other.positions_, *ours);
    const auto end = std::ranges::upper_bound(other.positions_, positions_.back());
    const auto shared = std::count_if(ours, positions_.end(), [&](std::int64_t position) {
      return std::binary_search(begin, end, position);
    });
    return std::abs((end - begin) - compared_positions) <= compared_positions / 4 &&
           2 * shared < compared_positions;
  }

 private:
  static constexpr std::size_t max_positions = 4'096;
  static constexpr std::ptrdiff_t compared_positions = 16;

  std::deque<std::int64_t> positions_;  // increasing
};

}  // namespace faultrig
