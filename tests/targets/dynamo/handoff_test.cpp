#include <gtest/gtest.h>

#include "tests/targets/dynamo/test_cluster_support.hpp"

namespace faultrig::dynamo {
namespace {

using std::chrono::milliseconds;

void pass(TestCluster& cluster, milliseconds time) {
  cluster.run_until(time, [] { return false; });
}

// Any node is told of any other, and hears of the rest when it does: at times nobody is a member.
TEST(DynamoHandoff, NothingIsLostHoweverMembersComeAndGo) {
  bool was_without_members = false;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    Random random(seed);
    TestCluster cluster(
        {.nodes = 3, .config = {{.n = 1, .r = 1, .w = 1}}, .bugs = {}, .seed = seed});
    const auto any_node = [&] { return cluster.names()[random.below(3)]; };
    for (int key = 0; key < 6; ++key) {
      cluster.request("c1", any_node(), {{"type", "write"}, {"key", key}, {"value", key}});
      cluster.settle();
    }
    for (int round = 0; round < 40; ++round) {
      const char* type = random.chance({1, 4}) ? "join" : "leave";
      cluster.request("c1", any_node(), {{"type", type}, {"node", any_node()}});
      if (random.chance({1, 3})) pass(cluster, milliseconds(random.below(200)));
      const Members& members = cluster.node("n1").kept().members;
      was_without_members = was_without_members || count_of(members) == 0;
    }
    pass(cluster, milliseconds(1000));
    for (const NodeName& node : cluster.names()) {
      cluster.request("c1", "n1", {{"type", "join"}, {"node", node}});
    }
    pass(cluster, milliseconds(1000));
    EXPECT_EQ(cluster.disagreement(), "") << "seed " << seed;
    EXPECT_TRUE(cluster.observer().violations().empty()) << "seed " << seed;
  }
  EXPECT_TRUE(was_without_members);
}

}  // namespace
}  // namespace faultrig::dynamo
