#include "runner/row_ids.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

namespace faultrig {
namespace {

using InsertRow = std::function<void(Value::List& rows, std::int64_t element)>;

// Adds the elements that clients send to an empty table, and reads it after every fifth.
std::string advice_on_table(const InsertRow& insert) {
  std::vector<Operation> operations;
  const auto record = [&](const char* f, Value input, Value output) {
    Operation& one = operations.emplace_back();
    one.outcome = Outcome::ok;
    one.invoked_at = 2 * std::ssize(operations);
    one.completed_at = one.invoked_at + 1;
    one.f = f;
    one.input = std::move(input);
    one.output = std::move(output);
  };
  Value::List rows;
  for (std::int64_t element = 2; element <= 100; ++element) {
    if (element == 4) continue;
    record("add", element, Value());
    insert(rows, element);
    if (element % 5 == 0) record("read", Value(), rows);
  }
  return describe_row_ids(operations);
}

TEST(RowIds, are_recognized_wherever_the_sequence_starts) {
  for (std::int64_t start = 2; start <= 100; ++start) {
    const auto insert = [start](Value::List& rows, std::int64_t) {
      rows.emplace_back(start + std::ssize(rows));
    };
    EXPECT_NE(advice_on_table(insert), "") << start;
  }
}

TEST(RowIds, do_not_explain_a_lost_first_element_beside_the_rows_of_others) {
  for (const std::int64_t other : {0, 60, 101, 5000}) {
    const auto insert = [other](Value::List& rows, std::int64_t element) {
      if (element == 10) rows.emplace_back(other);
      if (element != 2 && element != other) rows.emplace_back(element);
    };
    EXPECT_EQ(advice_on_table(insert), "") << other;
  }
}

TEST(RowIds, do_not_explain_an_invented_element) {
  const auto insert = [](Value::List& rows, std::int64_t element) {
    rows.emplace_back(element == 100 ? 101 : element);
  };
  EXPECT_EQ(advice_on_table(insert), "");
}

}  // namespace
}  // namespace faultrig
