// Which nodes clients ask when followers refuse them, and how late the driver sends requests.
#include "harness/run/leader_routing.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/run/interpreter.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using AskedNodes = std::vector<std::string>;

struct OnlyReads : ClientCodec {
  Value request(const Invocation&) const override { return {}; }
  Completion reply(const Invocation&, const Value&) const override { return {}; }
  bool is_idempotent(const Invocation&) const override { return true; }
};

Completion served_read() { return {Outcome::ok, Value(), std::nullopt}; }
Completion refused_read() { return {Outcome::fail, Value(), "temporarily-unavailable: follower"}; }

// One client, whose own node is n1.
class LeaderRoutingTest : public testing::Test {
 protected:
  LeaderRoutingTest() { interpreter_.tell({}, codec_); }

  std::string ask(const Completion& completion, const std::string& hint = "") {
    const Invocation invocation = std::get<InvokeCommand>(interpreter_.next(Time{})).invocation;
    interpreter_.complete(0, completion, Time{}, hint);
    EXPECT_EQ(events_.at(events_.size() - 2).node, invocation.node);
    EXPECT_EQ(events_.back().node, invocation.node);
    return invocation.node;
  }

  OnlyReads codec_;
  std::vector<Event> events_;
  Interpreter interpreter_{repeat(operation("read")),
                           {1, {"n1", "n2", "n3"}, false, false, false, true},
                           Random(1),
                           [this](const Event& event) { events_.push_back(event); }};
};

TEST_F(LeaderRoutingTest, a_client_follows_a_hint_and_comes_back_as_a_new_process) {
  EXPECT_EQ(ask(refused_read(), "n3"), "n1");
  for (int i = 0; i < LeaderRouting::operations_between_visits; ++i) {
    EXPECT_EQ(ask(served_read()), "n3");
  }
  EXPECT_EQ(events_.back().process, 0);
  EXPECT_EQ(ask(served_read()), "n1");
  EXPECT_EQ(events_.back().process, 1);
  EXPECT_EQ(ask(served_read()), "n1") << "it stays with a node that serves it";
}

TEST_F(LeaderRoutingTest, a_leader_that_fails_the_client_is_left_at_once) {
  ask(refused_read(), "n3");
  EXPECT_EQ(ask(refused_read(), "n2"), "n3");
  EXPECT_EQ(ask({Outcome::fail, Value(), "precondition-failed: it is 3"}), "n2");
  EXPECT_EQ(ask({Outcome::fail, Value(), "timed-out: no answer"}), "n2");
  EXPECT_EQ(ask(refused_read(), "n3"), "n1");
  EXPECT_EQ(ask(refused_read()), "n3");
  EXPECT_EQ(ask(served_read()), "n1");
}

TEST_F(LeaderRoutingTest, no_hint_leads_to_a_node_that_is_left_out_or_during_the_progress_check) {
  interpreter_.leave_out({"n3"});
  ask(refused_read(), "n3");
  EXPECT_EQ(ask(refused_read(), "n2"), "n1");
  interpreter_.route(Routing::own_node);
  EXPECT_EQ(ask(refused_read(), "n2"), "n1");
  EXPECT_EQ(ask(refused_read(), "n2"), "n1");
}

// Where the final read of a client of n1 goes after n1 has refused it, given who served before.
std::string final_detour(const AskedNodes& servers, const std::string& hint) {
  LeaderRouting routing;
  const auto at = [](const std::string& node) { return Invocation{0, 0, "read", {}, {}, node}; };
  for (int round = 0; round < 50; ++round) {
    for (const std::string node : {"n1", "n2", "n3"}) {
      const bool serves = std::ranges::count(servers, node) > 0;
      routing.note(at(node), serves ? served_read() : refused_read(), true, "");
    }
  }
  routing.set_mode(Routing::final_reads);
  EXPECT_EQ(routing.take_detour(0), "") << "every node is asked first";
  routing.note(at("n1"), refused_read(), true, hint);
  return routing.take_detour(0);
}

TEST(FinalReadRouting, a_refused_read_moves_only_if_followers_never_serve) {
  EXPECT_EQ(final_detour({"n2"}, ""), "n2");
  EXPECT_EQ(final_detour({"n2"}, "n3"), "n3");
  EXPECT_EQ(final_detour({"n1", "n2", "n3"}, "n2"), "");
  EXPECT_EQ(final_detour({"n2", "n3"}, "n2"), "");
}

// The share of ten seconds that the harness lost at 100 requests a second, in percent.
std::int64_t lost_percent(Duration system_latency, Duration harness_latency) {
  const OnlyReads codec;
  RunFacts facts;
  facts.request_gap = milliseconds(10);
  Interpreter interpreter(stagger(milliseconds(10), repeat(operation("read"))), {1, {"n1"}, false},
                          Random(1), [](const Event&) {});
  interpreter.tell(facts, codec);
  Time now{};
  while (now < std::chrono::seconds(10)) {
    const Command command = interpreter.next(now);
    const auto* const wait = std::get_if<WaitCommand>(&command);
    if (wait == nullptr) continue;
    if (interpreter.in_flight() == 0) {
      now = wait->until.value() + harness_latency;
    } else {
      now += system_latency;
      interpreter.complete(0, served_read(), now);
    }
  }
  return interpreter.delay() * 100 / now;
}

TEST(SendDelay, counts_a_late_harness_and_not_a_slow_system) {
  EXPECT_EQ(lost_percent(milliseconds(1), milliseconds(1)), 0);
  EXPECT_EQ(lost_percent(milliseconds(200), milliseconds(1)), 0);
  EXPECT_GT(lost_percent(milliseconds(1), milliseconds(50)), 50);
}

}  // namespace
}  // namespace faultrig
