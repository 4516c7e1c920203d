#include "targets/shard_kv/shard_node.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

namespace faultrig::shard_kv {
namespace {

TEST(ShardMaster, groups_leave_their_shards_to_the_others_and_get_their_share_back) {
  Config config;
  config.groups = 3;
  config.shards = 9;
  Master master(config, {});
  const auto count_of = [&](std::int64_t group) {
    return std::ranges::count(master.shards, group, &Assignment::group);
  };
  const auto ask = [&](Value::Map request) { master.execute(Value(std::move(request)), 0); };
  ask({{"type", "leave_group"}, {"group", 1}});
  EXPECT_EQ(count_of(1), 0);
  EXPECT_LE(std::abs(count_of(0) - count_of(2)), 1);
  ask({{"type", "move"}, {"shard", 0}, {"to", 1}});
  EXPECT_EQ(count_of(1), 0) << "a group that has left gets nothing";
  ask({{"type", "leave_group"}, {"group", 0}});
  ask({{"type", "leave_group"}, {"group", 2}});
  EXPECT_EQ(count_of(2), 9) << "the last one stays";
  ask({{"type", "join_group"}, {"group", 1}});
  EXPECT_EQ(count_of(1), 4);
  const std::int64_t changes = master.changes;
  ask({{"type", "join_group"}, {"group", 1}});
  ask({{"type", "join_group"}, {"group", 7}});
  EXPECT_EQ(master.changes, changes) << "what is done is done once";
}

TEST(ShardNode, says_what_is_wrong_with_a_move) {
  ShardNode node;
  Effects started;
  node.step(NodeTime(0), Start{"n1", {"n1", "n2"}, {}, Random(1)}, started);
  const Value body = Value::map({{"type", "move"}, {"shard", 8}, {"to", 0}, {"msg_id", 1}});
  Effects effects;
  node.step(NodeTime(1), MessageReceived{{"c1", "n1", body}}, effects);
  ASSERT_EQ(effects.all().size(), 1u);
  const Value reply = std::get<SendEffect>(effects.all()[0]).message.wire_body();
  EXPECT_EQ(reply.integer_or("code", 0), static_cast<std::int64_t>(ErrorCode::malformed_request));
  EXPECT_EQ(reply.string_or("text", ""), "`shard` is 0 to 7, `to` is a group, 0 to 1");
}

TEST(ShardNode, lets_no_client_move_a_shard) {
  ShardNode node;
  Effects started;
  node.step(NodeTime(0), Start{"n1", {"n1", "n2"}, {}, Random(1)}, started);
  for (const char* type : {"leave", "install", "drop"}) {
    const Value body =
        Value::map({{"type", type}, {"shard", 99}, {"values", Value::List()}, {"msg_id", 1}});
    Effects effects;
    node.step(NodeTime(1), MessageReceived{{"c1", "n1", body}}, effects);
    ASSERT_EQ(effects.all().size(), 1u) << type;
    const Value reply = std::get<SendEffect>(effects.all()[0]).message.wire_body();
    EXPECT_EQ(reply.integer_or("code", 0), static_cast<std::int64_t>(ErrorCode::not_supported))
        << reply.to_string();
  }
}

}  // namespace
}  // namespace faultrig::shard_kv
