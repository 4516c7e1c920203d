#include "workloads/application_replies.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string_view>

namespace faultrig {
namespace {

// Whether `rows` are taken for codes once the elements from 2 to `last` are added in this format.
bool is_list_of_codes(std::string_view format, int last, Value::List rows = {}) {
  for (int i = 2; i <= last; ++i) rows.emplace_back(fmt::format(fmt::runtime(format), i));
  const auto was_sent = [](const Value& one) { return one >= Value(2) && one <= Value(100); };
  return codes_mistake(rows, was_sent).has_value();
}

TEST(ListsOfCodes, are_recognized_before_two_rows_count_as_one_element) {
  for (const char* format : {"{:x}", "{:08X}", "order-{:x}"}) {
    EXPECT_TRUE(is_list_of_codes(format, 0x2a)) << format;
  }
  EXPECT_TRUE(is_list_of_codes("", 0, {"x2Rq", "Lm3z", "4kP9", "b7e1", "Q0c5", "8w8u"}));
}

TEST(ListsOfCodes, do_not_hide_duplicates_with_prefixes_or_beside_other_rows) {
  EXPECT_FALSE(is_list_of_codes("a{}", 50, {"b17", "c17"}));
  const Value::List others = {"4kP9", "b7e1", "Q0c5", "8w8u", "z1y2", "m3n4", "user3"};
  EXPECT_FALSE(is_list_of_codes("user{}", 3, others));
  EXPECT_FALSE(is_list_of_codes("a:{}", 50, {"b:2", "c:2", "d:2", "e:2", "f:2", "g:2"}));
}

TEST(ListsOfCodes, a_form_that_appears_only_beside_the_usual_one_proves_no_duplicate) {
  const auto is_unclear = [](const Value& rows) {
    return second_form_mistake(rows, [](const Value&) { return true; }).has_value();
  };
  EXPECT_TRUE(is_unclear(Value::list({"order-1", "order-2", "digest-2"})));
  EXPECT_FALSE(is_unclear(Value::list({"order-1", "order-1", "order-2", "digest-2"})));
  EXPECT_FALSE(is_unclear(Value::list({"a:1", "a:2", "a:3", "b:3", "b:4"}))) << "two workers";
}

}  // namespace
}  // namespace faultrig
