#include "experiment/service_limits.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "harness/errors.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// One request after the other: reads take 1 ms, 2 ms ... 100 ms, and every tenth write goes
// unanswered.
std::vector<Operation> some_requests() {
  std::vector<Operation> operations;
  for (std::int64_t i = 1; i <= 200; ++i) {
    Operation operation;
    operation.f = i <= 100 ? "read" : "write";
    operation.invoked_at = 2 * i;
    operation.completed_at = 2 * i + 1;
    operation.invoke_time = milliseconds(10 * i);
    operation.complete_time = operation.invoke_time + milliseconds(i <= 100 ? i : 1);
    operation.outcome = i > 100 && i % 10 == 0 ? Outcome::info : Outcome::ok;
    if (operation.outcome == Outcome::info) operation.error = "timed-out: no answer";
    operations.push_back(std::move(operation));
  }
  return operations;
}

Verdict judged(const std::string& limits) {
  RunRecord record;
  record.ready = Time{};
  record.main_ended = milliseconds(10'000);
  return check_service_limits(read_service_limits(limits), some_requests(), record);
}

TEST(ServiceLimits, latency_is_that_of_the_request_at_the_rank) {
  EXPECT_EQ(judged("read p50 < 51ms").validity, Validity::valid);
  EXPECT_EQ(judged("read p50 < 50ms").validity, Validity::invalid);
  EXPECT_EQ(judged("read p99 < 99.5 ms").validity, Validity::valid);
  EXPECT_EQ(judged("read max < 0.1s").validity, Validity::invalid);
  EXPECT_EQ(judged("write max < 2ms; p99 < 100ms").validity, Validity::valid);
}

TEST(ServiceLimits, errors_are_a_share_and_rates_count_successes) {
  EXPECT_EQ(judged("errors < 5.1%").validity, Validity::valid);
  EXPECT_EQ(judged("write errors < 10 %").validity, Validity::invalid);
  EXPECT_EQ(judged("rate > 18.9").validity, Validity::valid);
  EXPECT_EQ(judged("rate > 19").validity, Validity::invalid);
}

TEST(ServiceLimits, a_rate_that_the_clients_do_not_send_is_unknown) {
  const std::string offered = std::to_string(RunPlan().rate);
  EXPECT_EQ(judged("rate > " + offered).validity, Validity::unknown);
  EXPECT_EQ(judged("read rate > " + std::to_string(RunPlan().rate * 3 / 4)).validity,
            Validity::unknown);
}

TEST(ServiceLimits, a_timeout_that_the_node_reports_is_an_error) {
  std::vector<Operation> operations = some_requests();
  for (Operation& operation : operations) {
    if (operation.error) operation.error = "timeout: no quorum in time";
  }
  RunRecord record;
  record.ready = Time{};
  record.main_ended = milliseconds(10'000);
  EXPECT_EQ(check_service_limits(read_service_limits("errors < 1%"), operations, record).validity,
            Validity::invalid);
}

TEST(ServiceLimits, one_that_is_missed_is_named_with_its_figure) {
  const Verdict verdict = judged("errors < 50%, read p90 < 20ms");
  EXPECT_EQ(verdict.reasons,
            std::vector<std::string>{"read p90 < 20ms was not met: the measured value is 90.0 ms"});
}

TEST(ServiceLimits, what_nobody_asked_for_is_unknown) {
  EXPECT_EQ(judged("cas p50 < 1s").validity, Validity::unknown);
  EXPECT_EQ(check_service_limits(read_service_limits("rate > 1"), some_requests(), {}).validity,
            Validity::unknown);
}

TEST(ServiceLimits, what_is_none_is_refused) {
  for (const char* text : {"p99", "p99 < ", "p99 < 5", "p99 < 5%", "p0 < 5ms", "p101 < 5ms",
                           "errors < 5ms", "errors < 101%", "rate > 5%", "latency < 5ms",
                           "p99 < -1ms", "p99 < nans", "p99 < 1e999ms"}) {
    EXPECT_THROW(read_service_limits(text), UsageError) << text;
  }
  EXPECT_TRUE(read_service_limits(" ; , ").empty());
}

TEST(ServiceLimits, are_unknown_if_the_harness_missed_its_rate) {
  const auto with_delay = [](const std::string& limits, milliseconds delay) {
    RunRecord record;
    record.ready = Time{};
    record.main_ended = milliseconds(10'000);
    record.harness_delay = delay;
    Verdict verdict = judged(limits);
    doubt_if_rate_was_missed(record, verdict);
    return verdict.validity;
  };
  EXPECT_EQ(with_delay("rate > 50", milliseconds(1'000)), Validity::invalid);
  EXPECT_EQ(with_delay("rate > 50", milliseconds(4'000)), Validity::unknown);
  EXPECT_EQ(with_delay("rate > 5", milliseconds(1'000)), Validity::valid);
  EXPECT_EQ(with_delay("rate > 5", milliseconds(4'000)), Validity::unknown);
}

}  // namespace
}  // namespace faultrig
