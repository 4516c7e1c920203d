#include "harness/generators/run_facts.hpp"

#include <gtest/gtest.h>

#include "harness/random.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(ServiceSoFar, WhoHasAlwaysBeenServedCanBearAFault) {
  ServiceSoFar service(milliseconds(10));
  service.begin(seconds(1));
  for (Time now = seconds(1); now < seconds(3); now += milliseconds(10)) service.note(now);
  EXPECT_TRUE(service.can_bear_a_fault(seconds(3)));
}

TEST(ServiceSoFar, WhoIsSilentCannotUntilPatienceIsOver) {
  ServiceSoFar service(milliseconds(10));
  service.begin({});
  service.disturb();
  service.note(seconds(1));
  EXPECT_FALSE(service.can_bear_a_fault(seconds(2)));
  EXPECT_FALSE(service.can_bear_a_fault(seconds(20)));
  EXPECT_TRUE(service.can_bear_a_fault(seconds(22)));
}

TEST(ServiceSoFar, ManyBriefStallsDoNotHoldBackFaults) {
  for (const int stall_ms : {400, 3'000}) {
    ServiceSoFar service(milliseconds(10));
    Time now{};
    service.begin(now);
    service.note(now += milliseconds(10));
    service.disturb();
    for (int i = 0; i < 10; ++i) {
      service.note(now += milliseconds(stall_ms));
      service.note(now += milliseconds(50));
    }
    EXPECT_EQ(service.can_bear_a_fault(now), stall_ms == 400);
  }
}

TEST(ServiceSoFar, AnOutageIsMadeUpForBeforeTheNext) {
  ServiceSoFar service(milliseconds(10));
  service.begin({});
  Time now{};
  for (; now < seconds(1); now += milliseconds(10)) service.note(now);
  service.disturb();
  now += seconds(4);
  const Time back = now;
  for (; !service.can_bear_a_fault(now); now += milliseconds(10)) service.note(now);
  EXPECT_GE(now - back, seconds(8));
  EXPECT_LE(now - back, seconds(10));
}

TEST(ServiceSoFar, SilenceIsMeasuredByTheUsualOne) {
  ServiceSoFar expected(milliseconds(300));
  expected.begin({});
  expected.disturb();
  expected.note(milliseconds(2'900));
  EXPECT_TRUE(expected.can_bear_a_fault(milliseconds(2'900))) << "no outage yet";
  expected.note(milliseconds(6'000));
  EXPECT_FALSE(expected.can_bear_a_fault(milliseconds(6'000)));

  ServiceSoFar seen(milliseconds(10));
  seen.begin({});
  for (const int second : {2, 4, 6}) seen.note(seconds(second));
  seen.disturb();
  EXPECT_TRUE(seen.can_bear_a_fault(seconds(9)));
  seen.note(seconds(10));
  EXPECT_TRUE(seen.can_bear_a_fault(seconds(10)));
}

TEST(ServiceSoFar, ASlowStartIsNoNormalSilence) {
  ServiceSoFar service(milliseconds(10));
  service.begin({});
  service.note(seconds(4));
  EXPECT_TRUE(service.can_bear_a_fault(seconds(4)));
  service.disturb();
  EXPECT_FALSE(service.can_bear_a_fault(seconds(7)));
}

// The law, for systems that take long to serve again: struck as soon as they can bear it, they
// serve for half of the time at least, and are struck all the same.
TEST(ServiceSoFar, HalfOfTheTimeIsServed) {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Random random(seed);
    const std::int64_t usual = random.between(500, 6'000);
    ServiceSoFar service(milliseconds(10));
    service.begin({});
    service.disturb();
    Time now{}, down_until = Time::min();
    Duration served{};
    int strikes = 0;
    for (; now < seconds(120); now += milliseconds(10)) {
      if (now >= down_until) {
        service.note(now);
        served += milliseconds(10);
      }
      if (now < seconds(1) || !service.can_bear_a_fault(now) || now < down_until) continue;
      down_until = now + milliseconds(random.between(usual / 2, usual * 3 / 2));
      service.disturb();
      ++strikes;
    }
    EXPECT_GE(served, seconds(58)) << "seed " << seed << ", usual outage " << usual << " ms";
    EXPECT_GE(strikes, 5) << "seed " << seed << ", usual outage " << usual << " ms";
  }
}

}  // namespace
}  // namespace faultrig
