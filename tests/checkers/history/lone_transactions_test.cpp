// Transactions of which the file does not tell both events.
#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"

namespace faultrig::testing {
namespace {

const std::string lone_end = "{:process 1 :type :ok :value [[:w 1 2]]}\n";

TEST(LoneTransactions, a_completion_began_when_its_process_was_free) {
  const AnyHistory read =
      read_any_history(lone_end + lone_end +
                           "{:process 2 :type :ok :value "
                           "[[:r 1 2]]}\n{:process 1 :type :ok :value [[:r 1 2]]}",
                       "h");
  const auto operations = read.history.operations();
  ASSERT_EQ(operations.size(), 3U);
  EXPECT_EQ(operations[0].invoked_at, 0);
  EXPECT_EQ(operations[1].process, 2);  // began beside it, for all that is known
  EXPECT_LT(operations[1].invoked_at, operations[0].completed_at);
  EXPECT_GT(operations[2].invoked_at, operations[0].completed_at);
  ASSERT_EQ(read.warnings.size(), 2U);
  EXPECT_NE(read.warnings[0].find("h:1: this completion has no invocation"), std::string::npos)
      << read.warnings[0];
  EXPECT_NE(read.warnings[1].find("h:2: this event is a duplicate"), std::string::npos);
}

TEST(LoneTransactions, one_that_never_ended_is_unknown) {
  const AnyHistory read = read_any_history(
      "{:process 1 :type :invoke :value [[:w 1 2]]}\n{:process 1 :type :invoke :value [[:w 1 3]]}\n"
      "{:process 1 :type :ok :value [[:w 1 3]]}\n",
      "h");
  const auto operations = read.history.operations();
  ASSERT_EQ(operations.size(), 2U);
  EXPECT_EQ(operations[0].outcome, Outcome::info);
  EXPECT_EQ(operations[1].outcome, Outcome::ok);
  EXPECT_NE(operations[0].process, operations[1].process);
}

TEST(LoneTransactions, a_model_judges_only_what_is_there) {
  ReadOptions options;
  options.model = "multi-register";
  EXPECT_THROW(read_any_history(lone_end, "h", options), HistoryError);
}

}  // namespace
}  // namespace faultrig::testing
