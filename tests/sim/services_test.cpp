// Nodes of a simulation and the services of a Maelstrom network.
#include <gtest/gtest.h>

#include "harness/run/message_log.hpp"
#include "tests/sim/world_support.hpp"

namespace faultrig::sim {
namespace {

using std::chrono::milliseconds;

// Writes 7 to lin-kv when it starts, and reads it when that was answered.
Behaviour writes_and_reads(std::vector<std::string>& answers) {
  return [&answers](const NodeName& self, const Clocks&, const Input& input, Effects& effects) {
    const auto ask = [&](Value::Map body) {
      effects.send({self, "lin-kv", Value(std::move(body))});
    };
    if (std::holds_alternative<Start>(input)) {
      ask({{"type", "write"}, {"key", "x"}, {"value", 7}, {"msg_id", 1}});
    } else if (const auto* received = std::get_if<MessageReceived>(&input)) {
      answers.push_back(received->message.src + " " + received->message.body.to_string());
      if (received->message.type() == "write_ok") {
        ask({{"type", "read"}, {"key", "x"}, {"msg_id", 2}});
      }
    }
  };
}

TEST(SimulatedServices, a_node_asks_and_is_answered) {
  std::vector<std::string> answers;
  World world(writes_and_reads(answers));
  world.pass(milliseconds(50));
  EXPECT_EQ(answers,
            (std::vector<std::string>{R"(lin-kv {"in_reply_to":1,"type":"write_ok"})",
                                      R"(lin-kv {"in_reply_to":2,"type":"read_ok","value":7})"}));
  EXPECT_EQ(world.simulation->messages(), (MessageCounts{0, 4, 0}));
}

TEST(SimulatedServices, are_named_as_senders_in_the_message_log) {
  std::vector<std::string> answers;
  MessageLog log(Time::max());
  World world(writes_and_reads(answers));
  world.simulation->note_messages(log);
  world.pass(milliseconds(50));
  ASSERT_FALSE(log.messages().empty());
  EXPECT_EQ(log.messages().back().from + " " + log.messages().back().to, "lin-kv n1");
}

TEST(SimulatedServices, a_cut_link_cuts_them_off) {
  std::vector<std::string> answers;
  World world(writes_and_reads(answers), settings_with(2));
  world.pass(milliseconds(50));
  answers.clear();
  world.simulation->set_rule(0, world.client(), cut());
  for (const std::size_t node : {0, 1}) {
    world.simulation->kill(node);
    world.simulation->start(node);
  }
  world.pass(milliseconds(50));
  EXPECT_EQ(answers.size(), 2u) << "n2 alone is answered";
}

}  // namespace
}  // namespace faultrig::sim
