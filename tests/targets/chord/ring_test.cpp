#include "targets/chord/ring.hpp"

#include <gtest/gtest.h>

#include "harness/random.hpp"

namespace faultrig::chord {
namespace {

// Walks, one position after the other.
bool comes_first(Position from, Position it, Position to) {
  for (Position at = (from + 1) % ring_size;; at = (at + 1) % ring_size) {
    if (at == it) return true;
    if (at == to) return false;
  }
}

TEST(ChordRing, knows_what_lies_between_as_a_walk_does) {
  Random random(3);
  for (int i = 0; i < 200; ++i) {
    const Position from = random.between(0, ring_size - 1);
    // Mostly close to each other, and around zero.
    const auto near = [&](Position there) {
      return (there + random.between(-3, 3) + ring_size) % ring_size;
    };
    const Position it = random.below(2) == 0 ? near(from) : near(0);
    const Position to = random.below(2) == 0 ? near(it) : near(from);
    EXPECT_EQ(in_ring_interval(from, it, to), comes_first(from, it, to))
        << from << ' ' << it << ' ' << to;
  }
}

}  // namespace
}  // namespace faultrig::chord
