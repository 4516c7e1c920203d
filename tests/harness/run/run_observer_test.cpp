#include "harness/run/run_observer.hpp"

#include <gtest/gtest.h>

#include <chrono>

#include "tests/harness/run/run_support.hpp"

namespace faultrig {
namespace {

struct StubObserver final : RunObserver {
  explicit StubObserver(RunHooks wanted, Stop reason = {})
      : hooks(wanted), stop(std::move(reason)) {}
  RunHooks attach(RunParts&) override { return hooks; }
  Stop on_tick() override {
    ++ticks;
    return stop;
  }
  bool has_settled(Duration) override { return is_settled; }

  RunHooks hooks;
  Stop stop;
  int ticks = 0;
  bool is_settled = false;
};

RunObservers attach_stubs(const std::vector<StubObserver*>& stubs) {
  FakeExperiment fake;
  VirtualDriver driver(fake.clock, fake.service);
  RunObservers observers;
  RunParts parts{fake.cluster, driver,     fake.injector, fake.codec,
                 fake.main,    fake.final, nullptr,       observers};
  for (StubObserver* stub : stubs) observers.attach(*stub, parts);
  return observers;
}

TEST(Observers, every_subscriber_is_called_and_the_first_reason_counts) {
  const RunHooks ticking{.on_tick = true};
  StubObserver unsubscribed(RunHooks{}, "never"), quiet(ticking);
  StubObserver first(ticking, Stop("first", StopCause::signal)), second(ticking, "second");
  const Stop stop = attach_stubs({&unsubscribed, &quiet, &first, &second}).on_tick();
  EXPECT_EQ(stop.why, "first");
  EXPECT_EQ(stop.cause, StopCause::signal);
  EXPECT_EQ(unsubscribed.ticks, 0);
  EXPECT_EQ(second.ticks, 1);
}

TEST(Observers, there_is_no_rest_unless_one_asks_for_it) {
  StubObserver idle(RunHooks{}), fixed(RunHooks{.min_rest = Duration(10)});
  EXPECT_FALSE(attach_stubs({&idle}).wants_rest());
  const RunObservers observers = attach_stubs({&idle, &fixed});
  EXPECT_TRUE(observers.wants_rest());
  EXPECT_FALSE(observers.may_end_rest_early());
  EXPECT_EQ(observers.max_rest(), Duration(10));
}

TEST(Observers, the_rest_lasts_until_each_has_settled_or_timed_out) {
  StubObserver fixed(RunHooks{.min_rest = Duration(10)});
  StubObserver brief(RunHooks{.settle_timeout = Duration(20)});
  StubObserver patient(RunHooks{.settle_timeout = Duration(50)});
  const RunObservers observers = attach_stubs({&fixed, &brief, &patient});
  EXPECT_EQ(observers.max_rest(), Duration(50));
  EXPECT_FALSE(observers.have_settled(Duration(30)));
  patient.is_settled = true;
  EXPECT_FALSE(observers.have_settled(Duration(19)));
  EXPECT_TRUE(observers.have_settled(Duration(20)));
  EXPECT_TRUE(attach_stubs({&patient, &brief}).have_settled(Duration(20)));
  brief.is_settled = true;
  EXPECT_FALSE(observers.have_settled(Duration(9)));
  EXPECT_TRUE(observers.have_settled(Duration(10)));
}

}  // namespace
}  // namespace faultrig
