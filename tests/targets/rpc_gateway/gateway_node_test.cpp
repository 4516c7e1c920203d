#include "targets/rpc_gateway/gateway_node.hpp"

#include <gtest/gtest.h>

#include "tests/targets/written_out_support.hpp"

namespace faultrig::rpc_gateway {
namespace {

using std::chrono::milliseconds;

// n2 of two, and whatever it says.
class Gateway {
 public:
  explicit Gateway(milliseconds started) : now_(started) {
    step(Start{"n2", {"n1", "n2"}, {}, Random(1)});
  }
  void step(const Input& input) {
    Effects effects;
    node_.step(now_, input, effects);
    for (const Effect& effect : written_out(effects, {"n1", "n2"})) {
      if (const auto* sent = std::get_if<SendEffect>(&effect)) said_.push_back(sent->message);
    }
  }
  void receive(const std::string& from, Value body) {
    step(MessageReceived{{from, "n2", std::move(body)}});
  }
  const std::vector<Message>& said() const { return said_; }

 private:
  GatewayNode node_;
  NodeTime now_;
  std::vector<Message> said_;
};

Value add(std::int64_t amount) {
  return Value::map({{"type", "add"}, {"delta", amount}, {"msg_id", 1}});
}
Value result_of(const Message& call) {
  const auto asked = field_from<Call>(call.wire_body());
  return body_of(PeerMessage(Result{asked->id.life, asked->id.number, 5, false}));
}

// A restarted gateway numbers its calls from one again.
TEST(GatewayNode, takes_no_result_of_an_earlier_life) {
  Gateway before(milliseconds(1)), after(milliseconds(900));
  before.receive("c1", add(5));
  after.receive("c2", add(7));
  ASSERT_EQ(before.said().size(), 1u);
  ASSERT_EQ(after.said().size(), 1u);
  after.receive("n1", result_of(before.said()[0]));
  EXPECT_EQ(after.said().size(), 1u) << after.said().back().wire_body().to_string();
  after.receive("n1", result_of(after.said()[0]));
  ASSERT_EQ(after.said().size(), 2u);
  EXPECT_EQ(after.said()[1].type(), "add_ok");
}

TEST(GatewayNode, ignores_the_delta_of_a_read_and_refuses_the_lowest_one) {
  Gateway gateway(milliseconds(1));
  gateway.receive("c1", Value::map({{"type", "read"}, {"delta", 5}, {"msg_id", 1}}));
  gateway.receive("c2", add(INT64_MIN));
  ASSERT_EQ(gateway.said().size(), 2U);
  EXPECT_EQ(field_from<Call>(gateway.said()[0].wire_body()).value_or(Call{{}, 0, 1}).amount, 0);
  EXPECT_EQ(gateway.said()[1].type(), "error");
}

}  // namespace
}  // namespace faultrig::rpc_gateway
