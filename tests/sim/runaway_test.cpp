// Simulations that would never end do end, and say why; those that are only busy go on.
#include "harness/sim/runaway.hpp"

#include <gtest/gtest.h>

#include "tests/sim/world_support.hpp"

namespace faultrig::sim {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Both begin; whoever is told `more` tells the other one twice.
Behaviour rumour() {
  return [](const NodeName& self, const Clocks&, const Input& input, Effects& effects) {
    const std::string other = self == "n1" ? "n2" : "n1";
    if (std::holds_alternative<Start>(input)) {
      effects.set_timer(0, milliseconds(5));
    } else {
      effects.send(message(self, other, "more"));
      effects.send(message(self, other, "more"));
    }
  };
}

TEST(Runaway, nodes_that_answer_one_message_with_two_are_stopped_and_named) {
  World world(rumour(), settings_with(2));
  world.pass(seconds(10));
  const std::string& why = world.simulation->given_up();
  EXPECT_NE(why.find("`more` from n1 to n2"), std::string::npos) << why;
  EXPECT_NE(why.find("`more` from n2 to n1"), std::string::npos) << why;
  EXPECT_GE(world.simulation->now(), seconds(10)) << "time goes on, for whoever waits for it";

  World again(rumour(), settings_with(2));
  again.pass(seconds(10));
  EXPECT_EQ(again.simulation->given_up(), why) << "counted in events, so the same every time";
  EXPECT_EQ(again.simulation->events(), world.simulation->events());
}

TEST(Runaway, a_timer_that_is_set_again_for_at_once_is_stopped_and_named) {
  World world([](const NodeName&, const Clocks&, const Input&,
                 Effects& effects) { effects.set_timer(7, Duration::zero()); },
              settings_with(1));
  world.pass(seconds(1));
  EXPECT_NE(world.simulation->given_up().find("timer 7 of n1"), std::string::npos)
      << world.simulation->given_up();
}

TEST(Runaway, what_was_given_up_can_still_be_healed_and_stopped) {
  World world(rumour(), settings_with(2));
  Simulation& simulation = *world.simulation;
  simulation.pause(0);
  LinkRule jam;
  jam.block = LinkRule::Block::jam;
  simulation.set_rule(0, 1, jam);
  world.pass(milliseconds(100));
  simulation.resume(0);
  simulation.set_rule(0, 1, {});
  world.pass(seconds(1));
  ASSERT_FALSE(simulation.given_up().empty());
  simulation.set_rule(0, 1, {});
  simulation.resume(0);
  simulation.kill(0);
  simulation.start(0);
  world.pass(seconds(1));
  EXPECT_EQ(world.outcome(seconds(1)), "nothing");
}

TEST(Runaway, no_memory_left_ends_the_simulation_and_accuses_no_node) {
  World world(
      [](const NodeName&, const Clocks&, const Input& input, Effects& effects) {
        if (std::holds_alternative<Start>(input)) effects.set_timer(0, milliseconds(5));
        if (std::holds_alternative<TimerFired>(input)) throw std::bad_alloc();
      },
      settings_with(1));
  world.pass(seconds(1));
  EXPECT_NE(world.simulation->given_up().find("memory"), std::string::npos);
  EXPECT_NE(world.simulation->status(0).state, NodeState::exited);
}

// As after a pause: much at once, then time to rest.
TEST(Runaway, bursts_with_time_between_them_are_no_reason_to_stop) {
  RunawayDetector runaway(5, 10);
  std::uint64_t events = 0;
  for (Time now = seconds(1); now < seconds(60); now += milliseconds(100)) {
    for (int burst = 0; burst < 100'000; ++burst) {
      if (++events < runaway.next_look()) continue;
      ASSERT_TRUE(runaway.check_progress(events, now)) << events;
    }
  }
}

TEST(Runaway, a_steady_load_is_borne_up_to_the_limit_only) {
  const auto lasts = [](microseconds step) {  // one event each
    RunawayDetector runaway(5, 10);
    std::uint64_t events = 0;
    for (Time now{}; now < seconds(3); now += step) {
      for (int i = 0; i < 10; ++i) {
        ++events;
        if (events >= runaway.next_look() && !runaway.check_progress(events, now)) return false;
      }
    }
    return true;
  };
  EXPECT_TRUE(lasts(microseconds(2))) << "five million a second";
  RunawayDetector runaway(5, 10);
  std::uint64_t events = 0;
  bool gets_on = true;
  for (Time now{}; gets_on && now < seconds(3); now += std::chrono::nanoseconds(5)) {
    if (++events >= runaway.next_look()) gets_on = runaway.check_progress(events, now);
  }
  EXPECT_FALSE(gets_on) << "two hundred million a second";
}

}  // namespace
}  // namespace faultrig::sim
