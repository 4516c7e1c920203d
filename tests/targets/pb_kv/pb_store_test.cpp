#include "targets/pb_kv/pb_node.hpp"

#include <gtest/gtest.h>

namespace faultrig::pb_kv {
namespace {

Value body_of(const char* type, std::initializer_list<Value::Field> fields) {
  Value::Map body{{"type", type}, {"key", "x"}};
  body.insert(body.end(), fields.begin(), fields.end());
  return Value(std::move(body));
}

TEST(PbStore, CarriesOutOperationsAndRemembersTheAnswers) {
  Store store;
  EXPECT_EQ(store.apply({1, "a", body_of("read", {})}).integer_or("code", 0), 20);
  EXPECT_EQ(store.apply({1, "b", body_of("write", {{"value", 1}})}),
            Value::map({{"type", "write_ok"}, {"place", 2}}));
  EXPECT_EQ(store.apply({1, "c", body_of("cas", {{"from", 2}, {"to", 3}})}).integer_or("code", 0),
            22);
  EXPECT_EQ(store.apply({1, "d", body_of("cas", {{"from", 1}, {"to", 3}})}),
            Value::map({{"type", "cas_ok"}, {"place", 4}}));
  EXPECT_EQ(store.apply({2, "e", body_of("read", {})}),
            Value::map({{"type", "read_ok"}, {"value", 3}, {"place", 5}}));
  ASSERT_NE(store.answer_to("b"), nullptr);
  EXPECT_EQ(store.answer_to("b")->integer_or("place", 0), 2);
  EXPECT_EQ(store.answer_to("f"), nullptr);
  // What another node says may make no sense.
  EXPECT_EQ(store.apply({2, "g", Value(3)}).integer_or("code", 0), 10);
}

}  // namespace
}  // namespace faultrig::pb_kv
