#include "experiment/position_batches.hpp"

#include <gtest/gtest.h>

#include "harness/random.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// A node that has reached `position`, and whose log shows its lines `buffer` at a time.
PositionBatches log_of(std::int64_t position, std::int64_t buffer, Random& random) {
  PositionBatches batches;
  Time now{};
  for (std::int64_t line = 0; line < position / buffer * buffer; ++line) {
    if (line % buffer == 0) now += milliseconds(random.between(25, 500));
    batches.take(line + 1, now);
  }
  return batches;
}

TEST(PositionBatches, a_buffered_log_may_hide_its_last_batch_but_no_long_lag) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    const std::int64_t buffer = random.between(5, 100);
    const std::int64_t position = random.between(buffer, 20 * buffer);
    const PositionBatches batches = log_of(position, buffer, random);
    EXPECT_TRUE(batches.may_hide(position)) << seed;
    EXPECT_FALSE(batches.may_hide(position + 2 * buffer + 1)) << seed;
  }
}

TEST(PositionBatches, a_log_that_is_flushed_at_each_line_hides_nothing) {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    Random random(seed);
    const std::int64_t position = random.between(1, 500);
    EXPECT_FALSE(log_of(position, 1, random).may_hide(position + 1)) << seed;
  }
}

PositionBatches log_with(std::initializer_list<std::int64_t> positions) {
  PositionBatches batches;
  Time now{};
  for (const std::int64_t position : positions) batches.take(position, now += milliseconds(100));
  return batches;
}

TEST(PositionBatches, only_regular_steps_hide_a_small_lag) {
  EXPECT_TRUE(log_with({0, 10, 40, 50, 80, 130}).may_hide(137));
  EXPECT_TRUE(log_with({0, 10, 22, 33, 43, 300, 311}).may_hide(318));
  EXPECT_FALSE(log_with({0, 10, 40, 50, 80, 130}).may_hide(140));
  EXPECT_FALSE(log_with({2, 16, 48, 92, 129, 202, 264, 297}).may_hide(304));
}

TEST(PositionBatches, tell_a_log_of_every_change_from_an_occasional_one) {
  PositionBatches every_change, every_second;
  for (std::int64_t line = 1; line <= 10; ++line) {
    every_change.take(line * line, std::chrono::milliseconds(50 * line));
    every_second.take(line * line, std::chrono::seconds(line));
  }
  EXPECT_EQ(every_change.occasional_step(), 0);
  EXPECT_EQ(every_second.occasional_step(), 19);
}

}  // namespace
}  // namespace faultrig
