#include "reports/story/transaction_story.hpp"

#include <gtest/gtest.h>

#include "tests/expected_text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

Value micro(const char* f, Value key, Value value) {
  return Value::list({Value(f), std::move(key), std::move(value)});
}

Value numbers_up_to(int last) {
  Value::List list;
  for (int i = 1; i <= last; ++i) list.emplace_back(i);
  return Value(list);
}

Operation transaction(std::int64_t process, Value::List actions) {
  const Value value{std::move(actions)};
  return make_operation(process, "txn", value, value, Outcome::ok, 1, 2, "n1");
}

TEST(TransactionWords, SayWhatWasDoneAndCutListsInTheMiddle) {
  Operation operation = transaction(1, {micro("r", 0, numbers_up_to(8)), micro("append", 1, 7)});
  EXPECT_TEXT(describe_transaction(operation));
  operation.outcome = Outcome::fail;
  EXPECT_TEXT(describe_transaction(operation), 2);
  operation = make_operation(1, "write", 5, 5, Outcome::ok, 1, 2, "n1");
  EXPECT_EQ(describe_transaction(operation), "write 5");
}

TEST(TransactionWords, LeaveOutWhatTheAnomalyIsNotAbout) {
  NotIsolated::Anomaly anomaly;
  anomaly.operations = {
      transaction(1, {micro("r", 3, Value::list({Value(1), Value(3)}))}),
      transaction(2, {micro("r", 1, 5), micro("r", 2, 5), micro("r", 3, numbers_up_to(8))})};
  anomaly.key = 3;
  anomaly.reader = 1;
  anomaly.writer = 0;
  EXPECT_EQ(member_words(anomaly, 0), "T1: read key 3 -> [1,3]");
  EXPECT_EQ(member_words(anomaly, 1), "T2: ..., read key 3 -> [1,(5 more),7,8]");
  EXPECT_EQ(describe_list_divergence(anomaly), "At position 2, T2 read 2 and T1 read 3.");
  anomaly.key = 4;
  EXPECT_EQ(describe_list_divergence(anomaly), "");
}

}  // namespace
}  // namespace faultrig
