// Which nodes must serve again after healing.
#include <gtest/gtest.h>

#include "harness/run/responsiveness.hpp"
#include "harness/run/update_recovery.hpp"
#include "workloads/register.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;
using NodeNames = std::vector<NodeName>;

Event response_of(const NodeName& node, int second, const std::string& error = "") {
  Event event;
  event.type = error.empty() ? EventType::ok : EventType::fail;
  event.f = "write";
  event.node = node;
  event.time = seconds(second);
  if (!error.empty()) event.error = error;
  return event;
}

Responsiveness after_all_have_served() {
  Responsiveness nodes;
  for (const char* node : {"n1", "n2", "n3"}) nodes.see(response_of(node, 1), false, true);
  nodes.see(response_of("n1", 11));
  return nodes;
}

TEST(NodeRecovery, two_nodes_that_hang_are_no_better_than_one) {
  Responsiveness nodes = after_all_have_served();
  for (const char* node : {"n2", "n3"}) nodes.see(response_of(node, 12, "timed-out: no answer"));
  EXPECT_EQ(nodes.silent_since(seconds(10)), (NodeNames{"n2", "n3"}));
}

TEST(NodeRecovery, a_node_that_is_fenced_does_not_serve_unlike_one_that_wants_a_login) {
  Responsiveness nodes = after_all_have_served();
  nodes.see(response_of("n2", 12, "abort: status 403: node is fenced"));
  nodes.see(response_of("n3", 12, "abort: status 403: the session has ended"));
  EXPECT_EQ(nodes.refusing_since(seconds(10), {"n1", "n2", "n3"}), NodeNames{"n2"});
}

struct UpdatesOfNodes : testing::Test {
  using enum UpdateRecovery::Period;
  void write(const NodeName& node, UpdateRecovery::Period period, const std::string& error = "") {
    Event event = response_of(node, 1, error);
    event.f = kind;
    const EventType outcome = std::exchange(event.type, EventType::invoke);
    updates.see(event, period, codec);
    event.type = outcome;
    updates.see(event, period, codec);
  }
  std::string kind = "write";
  RegisterCodec codec;
  UpdateRecovery updates;
};

TEST_F(UpdatesOfNodes, are_expected_of_several_unless_one_has_refused_them) {
  write("n2", before_faults);
  EXPECT_FALSE(updates.have_all_served());
  write("n3", before_faults);
  EXPECT_TRUE(updates.have_all_served());
  write("n1", before_faults, "temporarily-unavailable: not the leader");
  EXPECT_FALSE(updates.have_all_served());
}

TEST_F(UpdatesOfNodes, are_not_steady_just_because_the_first_after_healing_succeeds) {
  write("n1", before_faults);
  write("n1", under_faults, "crash: status 500: the connection is closed");
  for (int i = 1; i < min_steady_updates; ++i) {
    write("n1", after_healing);
    EXPECT_EQ(updates.unsteady(), NodeNames{"n1"});
  }
  write("n1", after_healing);
  EXPECT_EQ(updates.unsteady(), NodeNames{});
}

TEST_F(UpdatesOfNodes, may_meet_a_full_store_but_not_a_full_pool) {
  write("n1", before_faults);
  write("n1", after_healing, "crash: status 500: the connection pool is full");
  EXPECT_FALSE(updates.has_recovered());
  write("n1", after_healing, "crash: status 503: Bulkhead 'orders' is full");
  EXPECT_FALSE(updates.has_recovered());
  write("n1", after_healing, "crash: status 500: the table is full");
  EXPECT_TRUE(updates.has_recovered());
}

TEST_F(UpdatesOfNodes, need_a_transaction_that_commits) {
  kind = "txn";
  write("n1", before_faults);
  write("n1", after_healing, "txn-conflict: the row is locked");
  EXPECT_EQ(updates.awaited(), NodeNames{"n1"});
  write("n1", after_healing);
  EXPECT_EQ(updates.awaited(), NodeNames{});
}

TEST_F(UpdatesOfNodes, may_be_declined_only_if_they_have_a_condition) {
  for (const bool is_fenced : {false, true}) {
    updates = UpdateRecovery(is_fenced ? "fencing" : "register");
    write("n1", before_faults);
    write("n1", after_healing, "precondition-failed: stale token");
    EXPECT_EQ(updates.has_recovered(), is_fenced);
  }
}

}  // namespace
}  // namespace faultrig
