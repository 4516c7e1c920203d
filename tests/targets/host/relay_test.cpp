#include "targets/host/relay.hpp"

#include <gtest/gtest.h>

namespace faultrig::host {
namespace {

class RelayTest : public testing::Test {
 protected:
  static Value request(int id) { return Value::map({{"type", "read"}, {"msg_id", id}}); }
  static Value reply(int id) { return Value::map({{"type", "read_ok"}, {"in_reply_to", id}}); }
  // Sends what a program has printed, and returns what the receiver makes of it.
  static std::optional<Message> pass(Relay& from, Message printed, Relay& to) {
    const std::vector<Message> sent = from.outgoing(std::move(printed));
    EXPECT_EQ(sent.size(), 1U);
    return to.incoming(sent.at(0));
  }

  const std::set<std::string> nodes{"n1", "n2", "n3"};
  Relay n1{"n1", nodes}, n2{"n2", nodes}, n3{"n3", nodes};
};

TEST_F(RelayTest, a_direct_reply_needs_no_envelope) {
  n1.incoming({"c1", "n1", request(7)});
  const std::vector<Message> sent = n1.outgoing({"n1", "c1", reply(7)});
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].dest, "c1");
  EXPECT_EQ(sent[0].body, reply(7));
}

TEST_F(RelayTest, a_reply_after_two_hops_returns_through_the_node_that_was_asked) {
  n1.incoming({"c1", "n1", request(7)});
  ASSERT_TRUE(pass(n1, {"c1", "n2", request(7)}, n2));
  const auto passed = pass(n2, {"c1", "n3", request(7)}, n3);
  ASSERT_TRUE(passed);
  EXPECT_EQ(passed->src, "c1");
  EXPECT_EQ(passed->body, request(7));

  const auto answer = pass(n3, {"n3", "c1", reply(7)}, n1);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->src, "n1");
  EXPECT_EQ(answer->dest, "c1");
  EXPECT_EQ(answer->body, reply(7));
}

TEST_F(RelayTest, a_late_reply_is_dropped_once_the_client_has_asked_again) {
  n1.incoming({"c1", "n1", request(7)});
  ASSERT_TRUE(pass(n1, {"c1", "n2", request(7)}, n2));
  n1.incoming({"c1", "n1", request(8)});
  EXPECT_FALSE(pass(n2, {"n2", "c1", reply(7)}, n1));
}

TEST_F(RelayTest, a_reply_to_a_request_that_the_program_forwarded_reaches_its_client_once) {
  n1.incoming({"c1", "n1", request(7)});
  EXPECT_FALSE(n2.has_heard_of_clients());
  n2.incoming({"n1", "n2", Value::map({{"type", "forward"}, {"client", "c1"}})});
  EXPECT_TRUE(n2.has_heard_of_clients());

  std::vector<std::string> delivering;
  for (const Message& sent : n2.outgoing({"n2", "c1", reply(7)})) {
    if (sent.dest == "c1") continue;
    if ((sent.dest == "n1" ? n1 : n3).incoming(sent)) delivering.push_back(sent.dest);
  }
  EXPECT_EQ(delivering, std::vector<std::string>{"n1"});
}

}  // namespace
}  // namespace faultrig::host
