#include "harness/generators/combinators.hpp"

#include <gtest/gtest.h>

#include <map>

#include "harness/generators/basics.hpp"
#include "tests/harness/generators/generator_support.hpp"

namespace faultrig {
namespace {

std::map<std::string, int> counted(const Texts& texts) {
  std::map<std::string, int> counts;
  for (const std::string& text : texts) ++counts[text];
  return counts;
}

TEST(Workers, clients_and_nemesis_work_side_by_side) {
  const auto both = clients_and_nemesis(limit(2, repeat(operation("read"))),
                                        sequence({operation("kill"), operation("start")}));
  const auto events = simulate(both, perfect);
  EXPECT_EQ(counted(what(events)),
            (std::map<std::string, int>{{"read", 2}, {"kill", 1}, {"start", 1}}));
  for (const GeneratorEvent& event : events) {
    EXPECT_EQ(event.worker == nemesis_worker, event.event.f != "read");
  }
}

TEST(Workers, a_nemesis_that_waits_does_not_hold_up_clients_and_wakes_in_time) {
  const auto both = clients_and_nemesis(limit(3, delay(Duration(40), counting("w"))),
                                        sequence({sleep(Duration(50)), operation("kill")}));
  EXPECT_EQ(when(simulate(both, quick)), (Texts{"0 w 0", "40 w 1", "50 kill", "80 w 2"}));
}

TEST(Workers, each_thread_gives_every_worker_a_copy) {
  auto texts = who(simulate(each_thread(limit(2, counting("a"))), perfect));
  EXPECT_EQ(
      counted(texts),
      (std::map<std::string, int>{
          {"-1 a 0", 1}, {"-1 a 1", 1}, {"0 a 0", 1}, {"0 a 1", 1}, {"1 a 0", 1}, {"1 a 1", 1}}));
}

TEST(Workers, each_thread_updates_only_the_copy_of_the_events_worker) {
  // until_ok ends on the first ok of the worker itself.
  const auto reads = clients(each_thread(until_ok(repeat(operation("read")))));
  const auto fast_and_slow = [](const Invocation& invocation, int ordinal) {
    if (invocation.worker == 0) return SimulatedEnding{Duration(10), Outcome::ok};
    return SimulatedEnding{Duration(10), ordinal == 3 ? Outcome::ok : Outcome::fail};
  };
  EXPECT_EQ(counted(who(simulate(reads, fast_and_slow))),
            (std::map<std::string, int>{{"0 read", 1}, {"1 read", 4}}));
}

}  // namespace
}  // namespace faultrig
