// Nodes that leave a raft_kv cluster and join it, message by message.
#include <gtest/gtest.h>

#include "tests/targets/raft_kv/test_cluster_support.hpp"

namespace faultrig::raft_kv {
namespace {

using std::chrono::seconds;

TestCluster::Settings cluster_of(int nodes) {
  TestCluster::Settings settings;
  settings.nodes = nodes;
  return settings;
}

// Asks every node in turn, as administrators do, until one answers with that type.
bool get_done(TestCluster& cluster, const Value::Map& body, const std::string& answer) {
  std::size_t seen = cluster.happenings().size();
  std::size_t turn = 0;
  NodeTime next{};
  return cluster.run_until(seconds(10), [&] {
    for (; seen < cluster.happenings().size(); ++seen) {
      if (cluster.happenings()[seen].what == answer) return true;
    }
    if (cluster.now() < next) return false;
    next = cluster.now() + std::chrono::milliseconds(50);
    const NodeName& asked = cluster.names()[turn++ % cluster.names().size()];
    if (cluster.is_up(asked)) cluster.request("a1", asked, body);
    return false;
  });
}

bool change(TestCluster& cluster, const char* type, const NodeName& node) {
  return get_done(cluster, {{"type", type}, {"node", node}}, "members");
}

bool can_write(TestCluster& cluster, int value) {
  return get_done(cluster, {{"type", "write"}, {"key", "x"}, {"value", value}}, "write_ok");
}

NodeName leader_of(const TestCluster& cluster) {
  for (const NodeName& name : cluster.names()) {
    if (cluster.is_up(name) && cluster.node(name).role() == Role::leader) return name;
  }
  return "";
}

TEST(RaftMembership, who_has_left_is_not_counted) {
  TestCluster cluster(cluster_of(5));
  for (const char* node : {"n4", "n5"}) {
    ASSERT_TRUE(change(cluster, "remove_member", node));
    cluster.crash(node);
  }
  // Five members would need three. Two are a majority of those that are left.
  const NodeName down = leader_of(cluster) == "n1" ? "n2" : "n1";
  cluster.crash(down);
  EXPECT_TRUE(can_write(cluster, 1));
  EXPECT_EQ(cluster.node(leader_of(cluster)).cluster_size(), 3u);
  EXPECT_TRUE(cluster.invariants().violations().empty());
}

TEST(RaftMembership, a_leader_can_be_removed) {
  TestCluster cluster(cluster_of(3));
  ASSERT_TRUE(can_write(cluster, 1));
  const NodeName old = leader_of(cluster);
  ASSERT_TRUE(change(cluster, "remove_member", old));
  ASSERT_TRUE(cluster.run_until(seconds(5), [&] {
    const NodeName leader = leader_of(cluster);
    return !leader.empty() && leader != old;
  }));
  EXPECT_TRUE(can_write(cluster, 2));
  EXPECT_FALSE(cluster.node(leader_of(cluster)).has_member(old == "n1" ? 0 : old == "n2" ? 1 : 2));
  EXPECT_TRUE(cluster.invariants().violations().empty());
}

TEST(RaftMembership, a_change_waits_for_the_one_before) {
  TestCluster cluster(cluster_of(5));
  ASSERT_TRUE(can_write(cluster, 1));
  const NodeName leader = leader_of(cluster);
  std::vector<NodeName> others = cluster.names();
  std::erase(others, leader);
  for (const NodeName& other : others) cluster.set_cut(leader, other, true);
  cluster.request("a1", leader, {{"type", "remove_member"}, {"node", others[0]}});
  cluster.request("a2", leader, {{"type", "remove_member"}, {"node", others[1]}});
  ASSERT_FALSE(cluster.happenings().empty());
  EXPECT_EQ(cluster.happenings().back().who, "a2");
  EXPECT_EQ(cluster.happenings().back().fields.integer_or("code", 0),
            static_cast<std::int64_t>(ErrorCode::temporarily_unavailable));
  // What nobody else has is cut off, and then it never held.
  cluster.heal();
  ASSERT_TRUE(can_write(cluster, 2));
  EXPECT_TRUE(cluster.invariants().violations().empty());
}

TEST(RaftMembership, a_snapshot_and_a_restart_keep_the_members) {
  TestCluster::Settings settings = cluster_of(3);
  settings.config.snapshot_entries = 5;
  TestCluster cluster(settings);
  ASSERT_TRUE(change(cluster, "remove_member", "n3"));
  cluster.crash("n3");
  for (int value = 1; value <= 20; ++value) ASSERT_TRUE(can_write(cluster, value));
  for (const char* node : {"n1", "n2"}) {
    EXPECT_GT(cluster.node(node).snapshot().last_index, 5) << node;
    cluster.crash(node);
    cluster.restart(node);
    EXPECT_EQ(cluster.node(node).cluster_size(), 2u) << node;
  }
  ASSERT_TRUE(change(cluster, "add_member", "n3"));
  EXPECT_EQ(cluster.node(leader_of(cluster)).cluster_size(), 3u);
  EXPECT_TRUE(cluster.invariants().violations().empty());
}

TEST(RaftMembership, nobody_joins_whom_nobody_knows_and_the_last_stays) {
  TestCluster cluster(cluster_of(1));
  ASSERT_TRUE(can_write(cluster, 1));
  for (const char* node : {"n1", "n7", ""}) {
    cluster.request("a1", "n1", {{"type", "remove_member"}, {"node", node}});
    EXPECT_EQ(cluster.happenings().back().what, "error") << node;
  }
}

}  // namespace
}  // namespace faultrig::raft_kv
