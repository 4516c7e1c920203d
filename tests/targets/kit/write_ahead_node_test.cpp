#include "targets/kit/write_ahead_node.hpp"

#include <gtest/gtest.h>

#include "targets/kit/fields.hpp"

namespace faultrig {
namespace {

using Raised = NumberMessage<"raised">;

// Counts requests of type "raise", and tells every client and node the count.
class Tally final : public WriteAheadNode<Tally, std::variant<Raised>, std::variant<Raised>> {
 public:
  std::string describe() const override { return std::to_string(count_); }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  void on_start(const Start& start) { replay(start); }
  void on_timer(TimerId) {}
  void on_request(const Message& request) {
    if (request.body.string_or("type", "") == "raise") log_and_apply(Raised{count_ + 1});
    reply(request, {{"type", "count"}, {"count", count_}});
  }
  void apply(const Raised& raised) {
    count_ = raised.number;
    post(1, raised);
  }
  void handle(Place, const Raised&) {}

  std::int64_t count_ = 0;
};

class WriteAhead : public testing::Test {
 protected:
  // What the node has said in this step.
  std::vector<std::string> step(const Input& input) {
    Effects effects;
    node_.step(NodeTime(1), input, effects);
    std::vector<std::string> said;
    for (const Effect& effect : effects.all()) {
      if (const auto* write = std::get_if<DiskWrite>(&effect)) write_ = *write;
      if (std::holds_alternative<PeerSendEffect>(effect)) said.emplace_back("peer");
      if (const auto* sent = std::get_if<SendEffect>(&effect)) {
        said.push_back(sent->message.body.find("count")->to_string());
      }
    }
    return said;
  }
  std::vector<std::string> ask(const std::string& type) {
    return step(MessageReceived{{"c1", "n1", Value::map({{"msg_id", 1}, {"type", type}})}});
  }

  Tally node_;
  DiskWrite write_;
};
using Said = std::vector<std::string>;

TEST_F(WriteAhead, says_nothing_before_the_disk_has_what_it_knew_and_keeps_the_order) {
  step(Start{"n1", {"n1", "n2"}, {}});
  EXPECT_EQ(ask("read"), Said({"0"}));
  EXPECT_EQ(ask("raise"), Said());
  EXPECT_EQ(ask("read"), Said());
  EXPECT_EQ(ask("raise"), Said());
  EXPECT_EQ(step(Persisted{write_.id}), Said({"peer", "1", "1"}));
  EXPECT_EQ(step(Persisted{write_.id}), Said({"peer", "2"}));
}

TEST_F(WriteAhead, knows_after_a_restart_what_it_kept_and_does_not_say_it_again) {
  step(Start{"n1", {"n1", "n2"}, {}});
  ask("raise");
  node_ = Tally();
  EXPECT_EQ(step(Start{"n1", {"n1", "n2"}, {{write_.file, write_.bytes}}}), Said());
  EXPECT_EQ(ask("read"), Said({"1"}));
}

}  // namespace
}  // namespace faultrig
