#include <gtest/gtest.h>

#include "harness/run/message_log.hpp"
#include "tests/sim/world_support.hpp"

namespace faultrig::sim {
namespace {

using std::chrono::milliseconds;

// n1 greets n2 when it starts and answers whoever asks.
Behaviour greeter() {
  return [](const NodeName& self, const Clocks& clocks, const Input& input, Effects& effects) {
    if (std::holds_alternative<Start>(input) && self == "n1") {
      effects.trace("greets", {{"whom", "n2"}});
      effects.send(message("n1", "n2", "hello"));
    }
    echo()(self, clocks, input, effects);
  };
}

struct Recorded {
  Recorded() : log(std::chrono::hours(1)), world(greeter(), settings_with(2)) {
    world.pass(milliseconds(50));
    world.simulation->note_messages(log);
  }
  // n1 starts again, and greets.
  void greet() {
    world.simulation->kill(0);
    world.simulation->start(0);
    world.pass(milliseconds(50));
  }
  MessageLog log;
  World world;
};

TEST(Messages, AreSeenFromSendingToArrival) {
  Recorded run;
  run.greet();
  ASSERT_EQ(run.log.messages().size(), 1u);
  const LoggedMessage& hello = run.log.messages().front();
  EXPECT_EQ(hello.from + hello.to + hello.message.type(), "n1n2hello");
  ASSERT_TRUE(hello.arrived);
  EXPECT_GT(*hello.arrived, hello.sent);
  run.world.ask(7);
  EXPECT_EQ(run.log.messages().size(), 3u) << "a request and its answer, no connections";
  EXPECT_EQ(run.log.messages().back().to.front(), 'c');
}

TEST(Messages, ThatALinkDropsOrNobodyTakesAreLost) {
  Recorded run;
  run.world.simulation->set_rule(0, 1, cut());
  run.greet();
  EXPECT_TRUE(run.log.messages().back().is_lost);
  run.world.simulation->set_rule(0, 1, {});
  run.world.simulation->kill(1);
  run.greet();
  ASSERT_EQ(run.log.messages().size(), 2u);
  EXPECT_TRUE(run.log.messages().back().is_lost);
  EXPECT_FALSE(run.log.messages().back().arrived);
  int ends = 0;
  for (const LoggedNodeEvent& mark : run.log.marks()) ends += mark.event == life_ends ? 1 : 0;
  EXPECT_EQ(ends, 3);
}

TEST(Messages, LookingOnChangesNothing) {
  Recorded watched;
  World alone(greeter(), settings_with(2));
  alone.pass(milliseconds(50));
  for (World* world : {&watched.world, &alone}) {
    world->ask(1);
    world->pass(milliseconds(100));
  }
  EXPECT_EQ(watched.world.simulation->digest().text(), alone.simulation->digest().text());
}

}  // namespace
}  // namespace faultrig::sim
