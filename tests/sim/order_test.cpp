#include "harness/sim/order.hpp"

#include <gtest/gtest.h>

#include "harness/errors.hpp"

namespace faultrig::sim {
namespace {

RunPlan plan_with_order(const std::string& table) {
  return read_plan("[run]\ntarget = \"raft_kv\"\nclients = 2\n[sim]\n" + table, "plan.toml");
}

TEST(OrderStep, is_read_as_it_is_written) {
  for (const char* text : {"c0 asks", "c12 asks, crash 2", "n1 to n2", "n3 to services #4, crash 1",
                           "services to n1", "n2 crashes", "timer", "rest"}) {
    const std::optional<OrderStep> step = parse_order_step(text);
    ASSERT_TRUE(step) << text;
    EXPECT_EQ(to_text(*step), text);
  }
  for (const char* text : {"", "c", "n", "c asks", "c-1 asks", "n0 to n1", "n1 to", "n1 to n2 #0",
                           "n1 to n99999999999", "timer, crash ", "rest ", " crashes"}) {
    EXPECT_FALSE(parse_order_step(text)) << text;
  }
}

TEST(OrderSettings, operations_are_dealt_out_in_turn) {
  EXPECT_FALSE(read_order(plan_with_order("reorder = true")));
  EXPECT_EQ(read_order(plan_with_order("order_operations = 3"))->operations, (std::vector{2, 1}));
}

TEST(OrderSettings, what_is_wrong_is_refused) {
  for (const char* table : {"order = []", "order_operations = 0", "order_operations = 1\norder = 5",
                            "order_operations = 1\norder = [\"n1 sings\"]"}) {
    EXPECT_THROW(read_order(plan_with_order(table)), UsageError) << table;
  }
}

TEST(ListedOrder, leaves_out_what_cannot_come_and_ends_with_the_oldest) {
  const OrderStep oldest = *parse_order_step("n1 to n2"), other = *parse_order_step("n2 to n1");
  const OrderStep crashing = *parse_order_step("n2 to n1, crash 1");
  const OfferedStep offered[] = {{oldest}, {other}};
  ListedOrder order({*parse_order_step("c9 asks"), crashing});
  EXPECT_EQ(order.choose(offered), crashing);
  EXPECT_EQ(order.choose(offered), oldest);
}

}  // namespace
}  // namespace faultrig::sim
