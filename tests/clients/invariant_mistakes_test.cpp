#include "live/clients/invariant_mistakes.hpp"

#include <gtest/gtest.h>

namespace faultrig::live {
namespace {

std::string code(const char* sql) { return code_of(sql, SqlDialect::postgres); }

TEST(InvariantMistakes, include_every_query_that_returns_a_row_whatever_the_data) {
  for (const char* sql : {
           "SELECT count(*) FROM orders WHERE total < 0",
           "SELECT 'orders', COUNT(*) FROM orders",
           "SELECT coalesce(sum(total), 0) - 100 FROM accounts",
           "SELECT extract(epoch FROM now() - min(created)) FROM outbox",
           "SELECT count(*) FROM a UNION ALL SELECT count(*) FROM b",
           "WITH d AS (SELECT n FROM a GROUP BY n HAVING count(*) > 1) SELECT count(*) FROM d",
           "SELECT NOT EXISTS (SELECT 1 FROM orders WHERE total < 0) AS ok;",
           "SELECT EXISTS(SELECT 1 FROM orders)",
           "SELECT (SELECT count(*) FROM orders) AS orders, (SELECT count(*) FROM sent) AS sent",
           "SELECT (SELECT count(*) FROM orders) - (\n  SELECT count(*) FROM sent)",
       }) {
    EXPECT_TRUE(always_returns_row(code(sql))) << sql;
  }
}

TEST(InvariantMistakes, do_not_include_a_query_that_can_return_no_rows) {
  for (const char* sql : {
           "SELECT count(*) FROM orders HAVING count(*) > 0",
           "SELECT n, count(*) FROM orders GROUP BY n",
           "SELECT abs(sum(total) OVER ()) FROM orders WHERE total < 0",
           "SELECT o.n, (SELECT count(*) FROM sent WHERE n = o.n) FROM orders o WHERE o.n < 0",
           "WITH c AS (SELECT count(*) AS n FROM orders) SELECT n FROM c WHERE n > 5",
           "SELECT * FROM (SELECT count(*) AS n FROM orders) c WHERE n > 5",
           "SELECT 1 WHERE (SELECT count(*) FROM orders) <> (SELECT count(*) FROM sent)",
           "SELECT generate_series(1, max(n)) FROM orders EXCEPT SELECT n FROM orders",
           "SELECT find_duplicates((SELECT max(n) FROM orders))",
           "SELECT account, 'count(*)' FROM accounts",
           "(SELECT count(*) FROM a) EXCEPT (SELECT count(*) FROM b)",
           "CALL check_orders()",
           "TABLE outbox",
       }) {
    EXPECT_FALSE(always_returns_row(code(sql))) << sql;
  }
}

TEST(InvariantMistakes, include_a_condition_only_if_it_is_selected_for_all_rows) {
  const Value row = Value::list({7, true});
  for (const char* sql : {
           "SELECT n, total >= 0 FROM orders",
           "SELECT n, total IS NOT NULL AS ok FROM orders",
           "SELECT o.n, o.total = sum(i.price) FROM orders o JOIN items i ON i.n = o.n GROUP BY 1",
           "SELECT n, count(*) = 1 FROM charges WHERE n > 0 GROUP BY n",
           "WITH c AS (SELECT n FROM charges) SELECT n, count(*) = 1 FROM c GROUP BY n",
       }) {
    EXPECT_TRUE(grades_every_row(code(sql), row, false)) << sql;
  }
  for (const char* sql : {
           "SELECT n, paid FROM orders",
           "SELECT n, body->'paid' FROM bad_orders",
           "SELECT o.n, p.total > 0 FROM orders o JOIN payments p ON p.total <> o.total",
           "SELECT n, count(*) = 1 FROM charges GROUP BY n HAVING count(*) > 1",
           "SELECT n, (SELECT count(*) = 0 FROM sent) FROM orders WHERE NOT paid",
           "WITH m AS (SELECT count(*) FILTER (WHERE k = 1) c FROM s) SELECT o.* FROM o, m",
       }) {
    EXPECT_FALSE(grades_every_row(code(sql), row, false)) << sql;
  }
  EXPECT_TRUE(
      grades_every_row(code("SELECT total >= 0, n FROM orders"), Value::list({true, 7}), false));
  EXPECT_TRUE(
      grades_every_row(code("SELECT n, CASE WHEN total >= 0 THEN 'ok' ELSE 'bad' END FROM orders"),
                       Value::list({7, "ok"}), false));
}

TEST(InvariantMistakes, do_not_include_the_details_of_a_backlog) {
  const auto is_refused = [](const char* sql, const Value::List& row) {
    return grades_every_row(code(sql), Value(row), true);
  };
  EXPECT_FALSE(is_refused("SELECT tries > 0, count(*) FROM outbox GROUP BY 1", {true, 7}));
  EXPECT_FALSE(is_refused("SELECT id, error IS NULL FROM outbox", {7, true}));
  EXPECT_FALSE(
      is_refused("SELECT id, CASE WHEN n > 0 THEN 'old' ELSE 'new' END FROM outbox", {7, "new"}));
  EXPECT_TRUE(is_refused("SELECT id, state = 'sent' FROM outbox", {7, true}));
}

}  // namespace
}  // namespace faultrig::live
