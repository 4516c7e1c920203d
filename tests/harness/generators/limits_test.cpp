#include "harness/generators/combinators.hpp"

#include <gtest/gtest.h>

#include "harness/generators/basics.hpp"
#include "tests/harness/generators/generator_support.hpp"

namespace faultrig {
namespace {

constexpr Simulation lone_worker{.workers = 1, .has_nemesis = false};

TEST(Limits, time_limit_counts_from_the_first_operation) {
  EXPECT_EQ(when(simulate(time_limit(Duration(25), counting("a")), perfect, lone_worker)),
            (Texts{"0 a 0", "10 a 1", "20 a 2"}));
  EXPECT_EQ(when(simulate(time_limit(Duration(20), counting("a")), perfect, lone_worker)),
            (Texts{"0 a 0", "10 a 1"}));
  EXPECT_TRUE(simulate(time_limit(Duration(0), counting("a")), perfect).empty());
}

TEST(Limits, time_limit_goes_on_while_something_is_missing) {
  using std::chrono::milliseconds;
  const auto operations = [](int missing_looks, Duration more) {
    int looks = 0;
    const auto limited = time_limit(milliseconds(100), delay(milliseconds(10), counting("a")), more,
                                    [&looks, missing_looks] { return ++looks <= missing_looks; });
    return simulate(limited, quick, lone_worker).size() / 2;
  };
  EXPECT_EQ(operations(0, milliseconds(1'000)), 10u);
  EXPECT_EQ(operations(1, milliseconds(1'000)), 15u) << "50 ms later it is asked again";
  EXPECT_EQ(operations(3, milliseconds(1'000)), 25u);
  EXPECT_EQ(operations(1'000'000, milliseconds(1'000)), 110u) << "there is an end to it";
}

TEST(Limits, time_limit_ends_what_would_begin_too_late) {
  EXPECT_EQ(when(simulate(time_limit(Duration(100), delay(Duration(40), counting("a"))), quick)),
            (Texts{"0 a 0", "40 a 1", "80 a 2"}));
}

// While every client is busy the soonest offer is the nemesis's, far beyond the limit; that must
// not end the phase for the clients.
TEST(Limits, time_limit_waits_for_workers_that_get_free_in_time) {
  const auto far_fault = sequence({sleep(Duration(1'000)), operation("cut")});
  const auto both = clients_and_nemesis(repeat(operation("read")), far_fault);
  const auto seen = when(simulate(time_limit(Duration(35), both), perfect, lone_worker));
  EXPECT_EQ(seen, (Texts{"0 read", "10 read", "20 read", "30 read"}));
}

TEST(Limits, time_limit_ends_a_generator_that_waits_for_ever) {
  const auto stuck =
      sequence({time_limit(Duration(100), sleep(Duration(1'000'000))), operation("next")});
  EXPECT_EQ(when(simulate(stuck, quick)), (Texts{"100 next"}));
}

TEST(Limits, each_of_two_time_limits_has_its_own_time) {
  const auto both = sequence({time_limit(Duration(20), repeat(operation("a"))),
                              time_limit(Duration(10), repeat(operation("b")))});
  EXPECT_EQ(when(simulate(both, perfect, lone_worker)), (Texts{"0 a", "10 a", "20 b"}));
}

}  // namespace
}  // namespace faultrig
