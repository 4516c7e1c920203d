#include "targets/kit/true_time.hpp"

#include <gtest/gtest.h>

#include "harness/random.hpp"

namespace faultrig {
namespace {

// The clocks of the master and of the node run at speeds of their own, up to `ratio` times as fast
// as each other, and messages take any time.
TEST(TrueTime, has_the_time_of_the_master_in_its_interval) {
  Random random(11);
  for (int i = 0; i < 200; ++i) {
    const std::int64_t ratio = random.between(2, 5);
    const std::int64_t own_speed = random.between(100, 100 * ratio);
    const std::int64_t its_speed = random.between(100, 100 * ratio);
    const auto own = [&](std::int64_t moment) { return 7'000 + moment * own_speed; };
    const auto its = [&](std::int64_t moment) { return 90'000 + moment * its_speed; };
    TrueTime time(ratio);
    std::int64_t moment = 0;
    for (int question = 0; question < 5; ++question) {
      const std::int64_t asked = moment, looked = asked + random.between(0, 50);
      moment = looked + random.between(0, 50);
      time.synchronize(own(asked), own(moment), its(looked));
      moment += random.between(0, 500);
      const TimeInterval interval = time.now(own(moment));
      EXPECT_LE(interval.earliest, its(moment));
      EXPECT_GE(interval.latest, its(moment));
    }
  }
}

}  // namespace
}  // namespace faultrig
