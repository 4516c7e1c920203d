#include "live/clients/row_age.hpp"

#include <gtest/gtest.h>

#include <string>

namespace faultrig::live {
namespace {

using namespace std::chrono_literals;

constexpr const char* overdue = "SELECT id FROM jobs WHERE due < now()";

// A result in which the counts of the first `empty` shifts are 0, and the other near ones `near`.
Value::List forecast(std::size_t empty, int near, int distant) {
  Value::List counts(empty, Value(0));
  counts.resize(13, Value(near));
  counts.emplace_back(distant);
  return {Value(counts)};
}

AgingRows with_definitions(const std::string& sql, const Value::List& definitions = {}) {
  AgingRows rows(sql, SqlDialect::postgres);
  rows.take_definitions(definitions);
  return rows;
}

void take(AgingRows& rows, const Value::List& result, std::chrono::seconds now) {
  EXPECT_TRUE(rows.is_forecast_due(now));
  rows.take_forecast(&result, now);
}

TEST(RowAge, only_calls_for_the_current_time_are_moved_ahead) {
  EXPECT_EQ(
      with_time_ahead("a < NOW (3) OR b < current_timestamp; -- now()", SqlDialect::mysql, 5s),
      "a < (NOW (3) + INTERVAL '5' SECOND) OR b < (current_timestamp + INTERVAL '5' SECOND)   ");
  EXPECT_EQ(with_time_ahead("unix_timestamp() - unix_timestamp(at)", SqlDialect::mysql, 5s),
            "(unix_timestamp() + 5) - unix_timestamp(at)");
  const std::string timeless = "SELECT now, 'now()', \"current_date\", known() FROM t";
  EXPECT_EQ(with_time_ahead(timeless, SqlDialect::postgres, 5s), timeless);
  EXPECT_FALSE(with_definitions(timeless).is_waiting(0s));
}

TEST(RowAge, a_clock_that_cannot_be_moved_gets_the_default_wait) {
  EXPECT_EQ(with_time_ahead("LOCALTIME", SqlDialect::mysql, 5s),
            "(LOCALTIME + INTERVAL '5' SECOND)");
  EXPECT_TRUE(with_definitions("SELECT 1 FROM t WHERE at < timestamptz 'now'").has_unknown_limit());
  const std::string call = "SELECT 1 FROM t WHERE is_overdue(at)";
  for (const Value& body : {Value(), Value(""), Value("SELECT at < timeofday()::timestamptz")}) {
    EXPECT_TRUE(with_definitions(call, {Value::list({"is_overdue(", body})}).has_unknown_limit());
  }
  EXPECT_FALSE(with_definitions(call, {Value::list({"unused(", ""})}).has_unknown_limit());
}

TEST(RowAge, the_wait_ends_when_the_last_row_is_old_enough_or_gone) {
  AgingRows rows = with_definitions(overdue);
  take(rows, forecast(4, 7, 7), 0s);
  EXPECT_TRUE(rows.is_waiting(29s));
  EXPECT_FALSE(rows.is_waiting(30s));
  take(rows, forecast(0, 0, 0), 2s);
  EXPECT_FALSE(rows.is_waiting(2s));
}

TEST(RowAge, a_heartbeat_is_waited_for_once_but_a_younger_row_extends_the_wait) {
  AgingRows rows = with_definitions(overdue);
  take(rows, forecast(2, 1, 1), 0s);
  take(rows, forecast(2, 1, 1), 9s);
  EXPECT_FALSE(rows.is_waiting(10s));
  take(rows, forecast(3, 1, 1), 10s);
  EXPECT_TRUE(rows.is_waiting(29s));
}

TEST(RowAge, the_wait_starts_again_while_rows_leave) {
  AgingRows rows = with_definitions(overdue);
  take(rows, forecast(3, 70, 70), 0s);
  take(rows, forecast(3, 7, 7), 9s);
  EXPECT_TRUE(rows.is_waiting(28s));
  EXPECT_FALSE(rows.is_waiting(29s));
}

TEST(RowAge, only_the_distant_rows_of_the_run_count) {
  AgingRows rows = with_definitions(overdue);
  rows.take_initial_forecast(forecast(0, 0, 3));
  const Value::List old = {Value::list({1}), Value::list({2}), Value::list({3})};
  rows.take_distant_rows(old);
  take(rows, forecast(0, 0, 5), 0s);
  EXPECT_EQ(rows.distant_rows(), 2);
  EXPECT_TRUE(rows.is_waiting(74s));
  take(rows, forecast(0, 0, 3), 1s);
  rows.take_distant_rows(old);
  EXPECT_FALSE(rows.is_waiting(1s));
}

TEST(RowAge, initial_rows_may_leave_before_their_ids_are_read) {
  AgingRows rows = with_definitions(overdue);
  rows.take_initial_forecast(forecast(0, 0, 3));
  rows.take_distant_rows({});
  take(rows, forecast(0, 0, 1), 0s);
  EXPECT_TRUE(rows.is_waiting(0s));
  rows.take_distant_rows({Value::list({7})});
  EXPECT_EQ(rows.distant_rows(), 1);
}

TEST(RowAge, initial_rows_that_have_left_do_not_make_up_for_those_of_the_run) {
  AgingRows rows = with_definitions(overdue);
  rows.take_initial_forecast(forecast(0, 0, 3));
  EXPECT_NE(rows.distant_rows_query(), "");
  rows.take_distant_rows({Value::list({1}), Value::list({2}), Value::list({3})});
  EXPECT_EQ(rows.distant_rows(), 0);
  take(rows, forecast(0, 0, 2), 0s);
  EXPECT_TRUE(rows.is_waiting(0s));
  rows.take_distant_rows({Value::list({3}), Value::list({7})});
  EXPECT_EQ(rows.distant_rows(), 1);
}

TEST(RowAge, each_spelling_of_an_age_is_looked_at_in_the_past) {
  const auto has_age = [](const std::string& condition) {
    return !AgingRows("SELECT n FROM t WHERE " + condition, SqlDialect::mysql).past_query().empty();
  };
  for (const char* age :
       {"at > now() - interval 9 second", "at + interval '9 s' > now()",
        "TIMESTAMPDIFF(SECOND, at, NOW()) < 9", "date_add(at, interval 9 second) > now()",
        "extract(epoch from now()) - at < 9", "age(now(), at) < '9 s'"}) {
    EXPECT_TRUE(has_age(age)) << age;
  }
  EXPECT_NE(AgingRows("SELECT max(n) FROM t WHERE at > now() - 9 GROUP BY k", SqlDialect::mysql)
                .past_query(),
            "");
  for (const char* other : {"lease_end > now()", "lease_end > now() + interval 9 second",
                            "lease_end > date_add(now(), interval 9 second)", "n + 1 > 2",
                            "now() < started() + interval 9 second",
                            "job->>'a' = '-' AND age > 3 AND lease_end > now()"}) {
    EXPECT_FALSE(has_age(other)) << other;
  }
}

TEST(RowAge, a_limit_that_cannot_be_measured_gets_the_default_wait) {
  const Value::List definitions = {Value::list({"Stuck", "SELECT * FROM t WHERE is_old(at)"}),
                                   Value::list({"is_old(", "SELECT $1 < now() - ttl()"}),
                                   Value::list({"loop", "SELECT * FROM loop"})};
  EXPECT_FALSE(with_definitions("SELECT is_old FROM loop", definitions).has_unknown_limit());
  AgingRows failing = with_definitions(overdue);
  failing.take_forecast(nullptr, 0s);
  for (const AgingRows& rows : {with_definitions("TABLE \"Stuck\"", definitions), failing}) {
    EXPECT_TRUE(rows.has_unknown_limit());
    EXPECT_TRUE(rows.is_waiting(74s));
    EXPECT_FALSE(rows.is_waiting(75s));
  }
}

}  // namespace
}  // namespace faultrig::live
