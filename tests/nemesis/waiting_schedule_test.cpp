// The schedule of a live run, which waits until the system can bear the next fault.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/generators/run_facts.hpp"
#include "nemesis/schedule.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct TimedStep {
  Time time;
  std::string f;
};

FaultStreamOptions waiting_stream(const std::string& name, const std::string& kind,
                                  bool waits = true) {
  FaultStreamOptions options;
  options.family = name;
  options.choices = {{"", kind, {}, {}, {}, {}}};
  options.waits = waits;
  return options;
}

// A minute of a system that serves nobody from the strike of a fault until so long after its end.
struct StruckSystem {
  StruckSystem(const std::vector<FaultStreamOptions>& streams, std::uint64_t seed,
               Duration recovery) {
    GeneratorPtr schedule = random_schedule(streams, Random(seed));
    Random random(1);
    RunFacts facts;
    facts.service.emplace(milliseconds(10));
    GeneratorContext context;
    context.free = context.all = {nemesis_worker};
    context.random = &random;
    context.facts = &facts;
    int active = 0;
    Time back{};
    for (context.now = {}; context.now < seconds(60); context.now += milliseconds(10)) {
      if (active == 0 && context.now >= back) {
        facts.service->note(context.now);
        served += milliseconds(10);
      }
      while (true) {
        const Offer offer = schedule.offer(context);
        const auto* offered = std::get_if<OfferedOperation>(&offer);
        if (offered == nullptr || offered->time > context.now) break;
        const std::string f = offered->f;
        done.push_back({context.now, f});
        if (f.starts_with("start-")) {
          ++active;
          facts.service->disturb();
        }
        if (f.starts_with("stop-") && --active == 0) back = context.now + recovery;
        schedule.take();
      }
    }
  }
  int count(const std::string& f) const {
    int count = 0;
    for (const TimedStep& one : done) count += one.f == f ? 1 : 0;
    return count;
  }
  std::vector<TimedStep> done;
  Duration served{};
};

TEST(WaitingSchedule, ASlowSystemServesForHalfOfTheTimeAndIsStruckByEveryFamily) {
  const std::vector<FaultStreamOptions> streams = {waiting_stream("partition", "partition-one"),
                                                   waiting_stream("kill", "kill-one")};
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const StruckSystem slow(streams, seed, seconds(3));
    EXPECT_GE(slow.served, seconds(28)) << seed;
    EXPECT_GE(slow.count("start-kill"), 1) << seed;
    EXPECT_GE(slow.count("start-partition"), 1) << seed;
    EXPECT_GE(slow.count("start-kill") + slow.count("start-partition"), 4) << seed;
  }
}

TEST(WaitingSchedule, EveryFamilyGetsATurnAlthoughOutagesAreLong) {
  const std::vector<FaultStreamOptions> streams = {waiting_stream("partition", "partition-one"),
                                                   waiting_stream("kill", "kill-one"),
                                                   waiting_stream("pause", "pause-one")};
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const StruckSystem slow(streams, seed, seconds(12));
    for (const char* f : {"start-partition", "start-kill", "start-pause"}) {
      EXPECT_GE(slow.count(f), 1) << f << " with seed " << seed;
    }
  }
}

TEST(WaitingSchedule, AGivenIntervalIsKeptWhateverItDoes) {
  const StruckSystem struck({waiting_stream("kill", "kill-one", false)}, 3, seconds(3));
  EXPECT_GE(struck.count("start-kill"), 10);
  EXPECT_LE(struck.served, seconds(15));
}

TEST(WaitingSchedule, FrequentFaultsOfASearchLeaveSomeService) {
  FaultStreamOptions stream = waiting_stream("kill", "kill-one", false);
  stream.interval = stream.duration = milliseconds(300);
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    stream.waits_if_starved = false;
    EXPECT_LE(StruckSystem({stream}, seed, seconds(2)).served, seconds(2)) << seed;
    stream.waits_if_starved = true;
    const StruckSystem spared({stream}, seed, seconds(2));
    EXPECT_GE(spared.served, seconds(12)) << seed;
    EXPECT_GE(spared.count("start-kill"), 12) << seed;
  }
}

TEST(WaitingSchedule, ARunNeedsUpdatesBeforeAndAfterItsFirstFault) {
  ServiceSoFar service(milliseconds(10));
  Time now{};
  service.begin(now);
  const auto serve = [&](int count, bool is_update) {
    for (int i = 0; i < count; ++i) service.note(now += milliseconds(100), is_update);
  };
  serve(5, false);
  EXPECT_TRUE(service.is_starved(now));
  serve(5, true);
  EXPECT_FALSE(service.is_starved(now));
  EXPECT_FALSE(service.needs_more_time(now));
  service.disturb();
  serve(19, true);
  EXPECT_TRUE(service.needs_more_time(now));
  serve(1, true);
  EXPECT_FALSE(service.needs_more_time(now));
  EXPECT_TRUE(service.needs_more_time(now + seconds(30)));
  // A silent system gets more faults, since their end may restart it, but not in the extra time.
  EXPECT_FALSE(service.is_starved(now + seconds(30)));
  service.set_overtime();
  EXPECT_TRUE(service.is_starved(now + seconds(30)));
  EXPECT_FALSE(service.can_bear_a_fault(now + seconds(30)));
}

// A node that is down refuses requests at once, so the clients are idle nearly all the time.
TEST(WaitingSchedule, IdleTimeCountsAsServiceOnlyWhileRequestsSucceed) {
  for (const bool is_down : {false, true}) {
    ServiceSoFar service(milliseconds(10));
    service.begin({});
    service.disturb();
    service.note(milliseconds(10));
    if (is_down) service.note_failure();
    for (Time now = milliseconds(20); now <= seconds(5); now += milliseconds(10))
      service.note_idle(now);
    EXPECT_EQ(service.is_starved(seconds(5)), is_down);
  }
}

TEST(WaitingSchedule, AFaultThatCameLateLastsAsLongAsItWasToLast) {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    const StruckSystem struck({waiting_stream("kill", "kill-one")}, seed, seconds(2));
    Time started{};
    for (const TimedStep& one : struck.done) {
      if (one.f == "start-kill") started = one.time;
      if (one.f != "stop-kill") continue;
      EXPECT_GE(one.time - started, milliseconds(900)) << seed;
      EXPECT_LE(one.time - started, milliseconds(4'100)) << seed;
    }
  }
}

// Nobody waits where nobody looks: a simulation has its times from the seed alone.
TEST(WaitingSchedule, WithoutAWatchItIsTheScheduleOfTheSeed) {
  const auto times = [](bool waits) {
    GeneratorPtr schedule = random_schedule({waiting_stream("kill", "kill-one", waits)}, Random(9));
    Random random(1);
    GeneratorContext context;
    context.free = context.all = {nemesis_worker};
    context.random = &random;
    std::vector<Time> all;
    while (all.size() < 40) {
      const Offer offer = schedule.offer(context);
      all.push_back(context.now = std::get<OfferedOperation>(offer).time);
      schedule.take();
    }
    return all;
  };
  EXPECT_EQ(times(true), times(false));
}

}  // namespace
}  // namespace faultrig
