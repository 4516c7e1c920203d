#include <gtest/gtest.h>

#include "targets/crdt_store/invariants.hpp"
#include "tests/targets/scripted_cluster_support.hpp"

namespace faultrig::crdt_store {
namespace {

TEST(ByOperation, a_write_beside_a_deletion_brings_no_key_back) {
  Config config;
  config.by_operation = 1;
  ScriptedCluster cluster(
      2, 1, [&] { return std::make_unique<CrdtNode>(config); }, std::make_unique<Invariants>(),
      "log");
  cluster.request("c1", "n1", {{"type", "write"}, {"key", 3}, {"value", 1}});
  cluster.settle();
  cluster.request("c1", "n1", {{"type", "write"}, {"key", 3}, {"value", 2}});
  cluster.request("c2", "n2", {{"type", "delete"}, {"key", 3}});
  cluster.settle();
  EXPECT_EQ(cluster.observer().disagreement(cluster.nodes()), "");
  for (const Node* node : cluster.nodes()) {
    const Objects& objects = static_cast<const CrdtNode&>(*node).objects();
    EXPECT_TRUE(objects.registers.empty()) << node->describe();
    EXPECT_TRUE(objects.deleted.contains(Value(3))) << node->describe();
  }
}

TEST(ByOperation, a_write_replaces_all_concurrent_values_that_it_has_seen) {
  Config config;
  config.by_operation = 1;
  config.multi_value = 1;
  ScriptedCluster cluster(
      2, 1, [&] { return std::make_unique<CrdtNode>(config); }, std::make_unique<Invariants>(),
      "log");
  const auto versions = [&] {
    return static_cast<const CrdtNode&>(*cluster.nodes().back()).objects().registers.at(3).size();
  };
  cluster.request("c1", "n1", {{"type", "write"}, {"key", 3}, {"value", 1}});
  cluster.request("c2", "n2", {{"type", "write"}, {"key", 3}, {"value", 2}});
  cluster.settle();
  ASSERT_EQ(versions(), 2U);
  cluster.request("c1", "n1", {{"type", "write"}, {"key", 3}, {"value", 3}});
  cluster.settle();
  EXPECT_EQ(versions(), 1U);
}

}  // namespace
}  // namespace faultrig::crdt_store
