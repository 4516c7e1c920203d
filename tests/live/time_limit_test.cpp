#include "live/host/time_limit.hpp"

#include <gtest/gtest.h>

#include <future>

namespace faultrig {
namespace {

TEST(TimeLimit, asks_to_stop_when_the_time_is_up) {
  std::promise<void> asked;
  const TimeLimit limit(std::chrono::milliseconds(1));
  const std::stop_callback callback(limit.token(), [&] { asked.set_value(); });
  asked.get_future().wait();
  EXPECT_TRUE(limit.token().stop_requested());
}

TEST(TimeLimit, asks_nobody_once_it_is_gone) {
  std::stop_token token;
  {
    const TimeLimit limit(std::chrono::hours(24 * 365));
    token = limit.token();
  }
  EXPECT_FALSE(token.stop_requested());
}

}  // namespace
}  // namespace faultrig
