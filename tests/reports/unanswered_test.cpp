#include "reports/story/unanswered.hpp"

#include <gtest/gtest.h>

#include "tests/expected_text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

Operation failed_with(const char* f, const char* error) {
  Operation operation = make_operation(0, f, {}, {}, Outcome::fail, 1, 2, "n1");
  operation.error = error;
  return operation;
}

bool advises(const std::vector<Operation>& operations, const char* words) {
  return advice_on_failures(operations).find(words) != std::string::npos;
}

TEST(AdviceOnFailures, QuotesTheServerErrorOfARequestThatNeverWorked) {
  const std::vector<Operation> operations(20, failed_with("cas", "crash: status 500: no field"));
  EXPECT_TRUE(advice_on_failures(operations).ends_with("One ended with status 500: no field"));
}

TEST(DominantFailure, is_named_if_most_requests_share_it_apart_from_numbers) {
  std::vector<Operation> operations(10, make_operation(0, "read", {}, 1, Outcome::ok, 1, 2, "n1"));
  operations.resize(20, failed_with("write", "temporarily-unavailable: MOVED 381 a:6379"));
  EXPECT_EQ(dominant_failure(operations), "");
  operations.push_back(failed_with("write", "temporarily-unavailable: MOVED 7 a:6380"));
  EXPECT_TEXT(dominant_failure(operations));
  operations.resize(100, failed_with("cas", "precondition-failed: the value is 3"));
  EXPECT_EQ(dominant_failure(operations), "");
}

TEST(Advice, a_missing_operation_is_named_whatever_faults_did_to_others_of_its_kind) {
  const Operation read = make_operation(0, "read", {}, 1, Outcome::ok, 1, 2, "n1");
  std::vector<Operation> operations(20, failed_with("cas", "not-sent: connection refused"));
  operations.push_back(read);
  operations.push_back(failed_with("cas", "not-supported: what is cas?"));
  EXPECT_TRUE(advises(operations, "unsupported = [\"cas\"]")) << advice_on_failures(operations);
  operations.push_back(make_operation(0, "cas", {}, {}, Outcome::ok, 1, 2, "n1"));
  EXPECT_FALSE(advises(operations, "unsupported =")) << "one node of several knows it";
}

TEST(Advice, goes_by_the_most_frequent_error_of_what_never_succeeded) {
  std::vector<Operation> operations(9, failed_with("write", "timed-out: no answer"));
  EXPECT_TRUE(advises(operations, "--timeout"));
  operations.assign(9, failed_with("write", "not-sent: connection refused"));
  operations.push_back(failed_with("write", "timed-out: no answer"));
  EXPECT_TRUE(advises(operations, "--set nemesis.interval_ms"));
  operations.assign(9, failed_with("write", "malformed-request: what?"));
  EXPECT_TRUE(advises(operations, "docs/workloads.md"));
  operations.assign(9, failed_with("write", "temporarily-unavailable: no leader"));
  EXPECT_TRUE(advises(operations, "A longer run (--duration)"));
  // Reads that time out do not matter where writes are what is missing.
  operations.insert(operations.end(), 90, failed_with("read", "timed-out: no answer"));
  operations.push_back(make_operation(0, "read", {}, 1, Outcome::ok, 1, 2, "n1"));
  EXPECT_TRUE(advises(operations, "A longer run (--duration)"));
}

}  // namespace
}  // namespace faultrig
