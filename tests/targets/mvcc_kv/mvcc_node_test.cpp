// What a node makes of messages from another life of the first node.
#include "targets/mvcc_kv/mvcc_node.hpp"

#include <gtest/gtest.h>

#include "tests/targets/mvcc_kv/mvcc_cluster_support.hpp"

namespace faultrig::mvcc_kv {
namespace {

// One node by itself; what it sends is looked at and goes nowhere.
class Alone {
 public:
  explicit Alone(const NodeName& name) : name_(name) {
    take(Start{name, {"n1", "n2"}, {}, Random(1)});
  }
  // What it sends in answer.
  std::vector<Message> tell(const NodeName& from, const PeerMessage& message) {
    return take(MessageReceived{{from, name_, body_of(message)}});
  }
  std::vector<Message> ask(const std::vector<std::string>& accesses) {
    Value::Map body = transaction_of(accesses);
    body.emplace_back("msg_id", 1);
    return take(MessageReceived{{"c1", name_, Value(std::move(body))}});
  }

 private:
  std::vector<Message> take(const Input& input) {
    Effects effects;
    node_.step(NodeTime(1), input, effects);
    std::vector<Message> sent;
    for (const Effect& effect : effects.all()) {
      if (const auto* send = std::get_if<SendEffect>(&effect)) sent.push_back(send->message);
    }
    return sent;
  }

  NodeName name_;
  MvccNode node_;
};

// The first life has the writes and may have committed them. A copy of the question has reached the
// second, which refuses it.
TEST(MvccNode, OnlyTheLifeThatHasTheWritesDecides) {
  Alone node("n2");
  const std::string tx = node.ask({"append:x:1"}).at(0).body.string_or("tx", "");
  const std::vector<Message> sent = node.tell("n1", Begun{.tx = tx, .incarnation = 5});
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent[0].type(), "commit");
  EXPECT_EQ(sent[0].body.integer_or("life", 0), 5);
  EXPECT_TRUE(node.tell("n1", Begun{.tx = tx, .incarnation = 6}).empty());
  EXPECT_TRUE(node.tell("n1", Refused{.tx = tx, .incarnation = 6}).empty());
  const std::vector<Message> answer = node.tell("n1", Committed{.tx = tx, .incarnation = 5});
  ASSERT_EQ(answer.size(), 1u);
  EXPECT_EQ(answer[0].type(), "txn_ok");
  EXPECT_TRUE(node.tell("n1", Refused{.tx = tx, .incarnation = 5}).empty());
}

TEST(MvccNode, TheFirstNodeSaysNothingOfItsEarlierLives) {
  Alone first("n1");
  const std::vector<Message> begun = first.tell("n2", Begin{.tx = "t", .keys = {"x"}});
  ASSERT_EQ(begun.size(), 1u);
  const std::int64_t life = begun[0].body.integer_or("life", 0);
  const std::vector<Write> writes = {{0, true, true, "x", 1}};
  EXPECT_TRUE(
      first.tell("n2", Commit{.tx = "t", .incarnation = life + 1, .writes = writes}).empty());
  EXPECT_TRUE(first.tell("n2", Begin{.tx = "u", .keys = {"x"}}).at(0).type() == "refused")
      << "the lock is still held";
}

TEST(MvccNode, NonsenseFromPeersIsIgnored) {
  for (const char* name : {"n1", "n2"}) {
    Alone node(name);
    const char* other = name == std::string("n1") ? "n2" : "n1";
    const auto tell_all = [&]<typename... Messages>(std::type_identity<std::variant<Messages...>>) {
      (node.tell(other, Messages{.log_index = 1u << 20}), ...);
      (node.tell(other, Messages{.tx = "?", .writes = {{}, {}}}), ...);
    };
    tell_all(std::type_identity<PeerMessage>{});
    EXPECT_FALSE(node.ask({"r:x"}).empty());
  }
}

}  // namespace
}  // namespace faultrig::mvcc_kv
