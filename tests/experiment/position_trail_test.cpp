#include "experiment/position_trail.hpp"

#include <gtest/gtest.h>

#include "harness/random.hpp"

namespace faultrig {
namespace {

TEST(PositionTrail, replicas_of_one_log_are_not_apart_if_either_skips_positions) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Random random(seed);
    PositionTrail all, some;
    for (std::int64_t position = 1; position < 500; ++position) {
      all.take(position);
      if (random.chance({1, 3})) some.take(position);
    }
    EXPECT_FALSE(all.is_apart_from(some)) << seed;
    EXPECT_FALSE(some.is_apart_from(all)) << seed;
  }
}

TEST(PositionTrail, a_replica_that_advances_by_snapshots_is_not_apart_from_a_sampled_log) {
  PositionTrail sampled, by_snapshots;
  for (std::int64_t position = 0; position < 2'000; position += 10) sampled.take(position);
  for (std::int64_t position = 5; position < 2'000; position += 100) by_snapshots.take(position);
  EXPECT_FALSE(by_snapshots.is_apart_from(sampled));
}

TEST(PositionTrail, the_sizes_of_files_with_different_beginnings_are_apart) {
  PositionTrail small, large;
  for (std::int64_t entry = 0; entry < 100; ++entry) {
    small.take(50 * entry);
    large.take(50 * entry + 387);
  }
  EXPECT_TRUE(small.is_apart_from(large));
}

TEST(PositionTrail, a_few_positions_or_those_before_a_restart_prove_nothing) {
  PositionTrail node, other;
  for (std::int64_t entry = 0; entry < 100; ++entry) {
    node.take(2 * entry + 1);
    other.take(2 * entry);
  }
  node.take(0);
  node.take(3);
  EXPECT_FALSE(node.is_apart_from(other));
}

}  // namespace
}  // namespace faultrig
