#include "live/clients/drain_progress.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

// Each result is a text with one letter for each row. Returns "+" for each one that is progress.
std::string progress_of(const std::vector<std::string>& results) {
  DrainProgress drain;
  std::string marks;
  for (const std::string& result : results) {
    Value::List rows;
    for (const char id : result) rows.push_back(Value::list({std::string(1, id)}));
    marks += drain.has_advanced(rows) ? '+' : '-';
  }
  return marks;
}

TEST(DrainProgress, a_backlog_may_grow_or_keep_its_size_while_old_rows_leave) {
  EXPECT_EQ(progress_of({"ab", "bcde", "cdefgh", "defgh"}), "++++");
  EXPECT_EQ(progress_of({"ab", "bc", "cd", "de", "de"}), "++++-");
}

TEST(DrainProgress, only_the_named_columns_of_a_total_are_watched) {
  const std::string sql =
      R"(SELECT id FROM app.stats s WHERE s."Total" <> (SELECT sum(cents) FROM orders))";
  EXPECT_NE(watched_columns_query(sql).find("IN ('stats', 'orders')"), std::string::npos);
  EXPECT_EQ(watched_columns_query("SELECT id FROM jobs WHERE attempts < 9"), "");
  const Value::List columns = {Value::list({"stats", "Total"}), Value::list({"stats", "ticks"}),
                               Value::list({"orders", "cents"})};
  EXPECT_EQ(column_sums_query(sql, columns),
            R"(SELECT (SELECT sum(t."Total") FROM app.stats AS t), )"
            "(SELECT sum(t.cents) FROM orders AS t)");
  EXPECT_EQ(column_sums_query(sql, {columns[1]}), "");
}

TEST(DrainProgress, a_lag_is_watched_however_it_is_written) {
  const Value::List columns = {Value::list({"p", "pos"}), Value::list({"p", "current_position"}),
                               Value::list({"p", "attempts"}), Value::list({"p", "status"})};
  const Value::List view = {Value::list({"SELECT p.name FROM p WHERE (p.pos < p.head);"})};
  const std::string from = "SELECT name FROM p WHERE ";
  for (const std::string& sql :
       {from + "current_position < head", from + "head - pos > 0", from + "pos >= 1",
        from + R"("pos" < "head")", from + "`pos` < `head`", from + "pos + 1 != head AND tries < 9",
        from + "pos < head AND failed_at IS NULL AND attempts < 5 AND status < 3",
        with_view_definitions("SELECT * FROM lagging", view)}) {
    EXPECT_NE(watched_columns_query(sql), "") << sql;
    const std::string sums = column_sums_query(sql, columns);
    EXPECT_TRUE(strings::contains(sums, "pos")) << sql;
    EXPECT_FALSE(strings::contains_any(sums, {"attempts", "status"})) << sql;
  }
  for (const char* condition : {"step <> 3", "data->>'n' = '1'", "note = 'a < b'", "status < 3"})
    EXPECT_EQ(watched_columns_query(from + condition), "") << condition;
}

TEST(DrainProgress, a_position_that_catches_up_is_watched) {
  for (const char* sql :
       {"SELECT name FROM p WHERE pos < (SELECT max(id) FROM jobs)",
        "SELECT name FROM p WHERE pos != (SELECT max(id) FROM jobs)",
        "SELECT name FROM p WHERE pos < head", "SELECT p.name FROM p, s WHERE p.pos <> s.head"}) {
    EXPECT_NE(watched_columns_query(sql), "") << sql;
  }
  EXPECT_EQ(watched_columns_query("SELECT id FROM jobs WHERE attempts < max_attempts"), "");
  EXPECT_EQ(watched_columns_query("SELECT id FROM jobs WHERE tries < allowed"), "");
  for (const std::string table : {"entries", "failed_orders"}) {
    EXPECT_NE(watched_columns_query("SELECT country FROM " + table +
                                    " GROUP BY country HAVING bool_or(state <> 'failed')"),
              "");
  }
  EXPECT_EQ(watched_columns_query("SELECT id FROM jobs WHERE due < current_timestamp"), "");
  const std::string by_time = "SELECT name FROM p WHERE upto < (SELECT max(created) FROM jobs)";
  EXPECT_NE(watched_columns_query(by_time).find("data_type"), std::string::npos);
  EXPECT_EQ(column_sums_query(by_time, {Value::list({"jobs", "created", "datetime"})}),
            "SELECT (SELECT min(t.created) FROM jobs AS t), "
            "(SELECT max(t.created) FROM jobs AS t)");
  EXPECT_EQ(column_sums_query("SELECT seen FROM p WHERE pos < (SELECT max(id) FROM jobs)",
                              {Value::list({"p", "seen", "datetime"})}),
            "");
  EXPECT_EQ(column_sums_query("SELECT 1 FROM q, p WHERE CAST(`state`->>'$.at' AS SIGNED) < head",
                              {Value::list({"p", "state", "json"})}, SqlDialect::mysql),
            "SELECT (SELECT sum(crc32(t.`state`)) FROM p AS t)");
  EXPECT_EQ(watched_columns_query("SELECT id FROM p WHERE (data->>'attempts')::int < 5"), "");
  EXPECT_EQ(column_sums_query(by_time, {Value::list({"p", "upto", "datetime"})}),
            "SELECT (SELECT min(t.upto) FROM p AS t), (SELECT max(t.upto) FROM p AS t)");
}

TEST(DrainProgress, any_change_behind_a_summary_is_watched) {
  const std::string sql = "SELECT shard FROM jobs GROUP BY 1 HAVING count(*) > 0";
  EXPECT_NE(watched_columns_query(sql).find("'any'"), std::string::npos);
  const Value::List columns = {Value::list({"jobs", "shard", "any"}),
                               Value::list({"jobs", "heartbeat", "any"})};
  EXPECT_EQ(column_sums_query(sql, columns, SqlDialect::mysql),
            "SELECT (SELECT count(*) FROM jobs), (SELECT sum(crc32(t.shard)) FROM jobs AS t)");
  EXPECT_EQ(watched_columns_query("SELECT id FROM jobs WHERE state = 'new'"), "");
}

TEST(DrainProgress, merged_rows_are_counted_before_they_are_merged) {
  const auto count = [](const char* sql) {
    return unmerged_count_query(sql, SqlDialect::postgres);
  };
  EXPECT_EQ(count("SELECT DISTINCT extract(day FROM at) FROM jobs WHERE state = 'order';"),
            "SELECT count(*) FROM jobs WHERE state = 'order'");
  EXPECT_EQ(count("SELECT tenant FROM (SELECT * FROM jobs ORDER BY n) j GROUP BY 1 LIMIT 3"),
            "SELECT count(*) FROM (SELECT * FROM jobs ORDER BY n) j ");
  EXPECT_EQ(
      count("SELECT id FROM c WHERE (a OR EXISTS (SELECT 1 FROM j WHERE j.c = c.id LIMIT 1))"),
      "SELECT CAST(sum((SELECT count(*) FROM j WHERE j.c = c.id )) AS bigint) FROM c WHERE (a "
      "OR EXISTS (SELECT 1 FROM j WHERE j.c = c.id LIMIT 1))");
  EXPECT_EQ(
      count("SELECT id FROM c WHERE id IN (SELECT c FROM j)"),
      "SELECT CAST(sum((SELECT count(*) FROM j)) AS bigint) FROM c WHERE id IN (SELECT c FROM j)");
  for (const char* sql :
       {"SELECT n FROM jobs WHERE a IS DISTINCT FROM b",
        "SELECT n FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE n IN (SELECT n FROM c))",
        "SELECT n FROM a WHERE n NOT IN (SELECT n FROM b) AND m IN (1, 2)",
        "SELECT n FROM jobs GROUP BY n HAVING count(*) > 1",
        "SELECT DISTINCT n FROM a EXCEPT SELECT n FROM b"}) {
    EXPECT_EQ(count(sql), "") << sql;
  }
}

TEST(DrainProgress, work_was_done_if_one_of_the_first_ids_has_left) {
  const auto has_departed = [](const std::vector<std::vector<int>>& results) {
    DepartedRows departed;
    for (const std::vector<int>& ids : results) {
      Value::List rows;
      for (const int id : ids) rows.push_back(Value::list({id}));
      departed.take(rows);
    }
    return departed.has_any();
  };
  EXPECT_TRUE(has_departed({{}, {1, 2}, {2, 3}, {2, 3}}));
  EXPECT_FALSE(has_departed({{1}, {1, 2, 3}, {1, 2, 3}}));
  EXPECT_FALSE(has_departed({{1}, {9}, {9}})) << "a count";
  EXPECT_FALSE(has_departed({{1, 2}, {8, 9}, {9, 10}})) << "ages";
}

TEST(DrainProgress, only_a_final_limit_is_left_out) {
  EXPECT_EQ(without_limit("SELECT 1 FROM outbox LIMIT 1"), "SELECT 1 FROM outbox ");
  EXPECT_EQ(without_limit("SELECT *\nFROM limits\nlimit 25;\n"), "SELECT * FROM limits ");
  EXPECT_EQ(without_limit("SELECT n FROM t LIMIT 5 -- a sample\n"), "SELECT n FROM t ");
  EXPECT_EQ(without_limit("SELECT n FROM t LIMIT 5 # a sample", SqlDialect::mysql),
            "SELECT n FROM t ");
  EXPECT_EQ(without_limit("SELECT n FROM t LIMIT 0, 1"), "SELECT n FROM t ");
  EXPECT_EQ(without_limit("SELECT n FROM t FETCH FIRST 5 ROWS ONLY"), "SELECT n FROM t ");
  EXPECT_EQ(without_limit("SELECT n FROM t FETCH NEXT ROW ONLY;"), "SELECT n FROM t ");
  for (const char* sql :
       {"SELECT 1 FROM t LIMIT 0", "SELECT 1 FROM t LIMIT 1 OFFSET 5", "SELECT 1 FROM t LIMIT 5, 1",
        "SELECT 1 FROM t WHERE n = (SELECT n FROM u LIMIT 1)", "SELECT 1 FROM rate_limit 1"}) {
    EXPECT_EQ(without_limit(sql), sql);
  }
}

TEST(DrainProgress, merged_rows_without_an_id_hide_a_backlog) {
  const Value one = Value::list({1}), word = Value::list({"pending"}), id = Value::list({17});
  EXPECT_TRUE(hides_backlog("SELECT 1 WHERE EXISTS (SELECT * FROM outbox)", {one}));
  EXPECT_TRUE(hides_backlog("SELECT DISTINCT status FROM outbox", {word}));
  EXPECT_TRUE(hides_backlog("SELECT 'pending' FROM outbox HAVING count(*) > 0", {word}));
  EXPECT_TRUE(hides_backlog("SELECT * FROM (SELECT n FROM outbox LIMIT 2) AS t", {id, one}));
  EXPECT_TRUE(hides_backlog("SELECT n FROM outbox LIMIT 0, 2", {id, one}));
  EXPECT_FALSE(hides_backlog("SELECT * FROM (SELECT n FROM outbox LIMIT 20) AS t", {id, one}));
  EXPECT_FALSE(hides_backlog("SELECT DISTINCT n FROM outbox", {id}));
  EXPECT_FALSE(hides_backlog("SELECT 1 FROM outbox GROUP BY n", {one, one}));
  EXPECT_FALSE(hides_backlog("SELECT 1 FROM orders WHERE NOT EXISTS (SELECT FROM mails)", {one}));
}

TEST(DrainProgress, new_rows_do_not_hide_a_stuck_one) {
  EXPECT_EQ(progress_of({"a", "ab", "abc", "abcd"}), "+---");
  EXPECT_EQ(progress_of({"ab", "ac", "a", "ad", "a", "ae", "af"}), "+++----");
}

TEST(DrainProgress, a_total_may_catch_up_but_a_timestamp_is_no_progress) {
  DrainProgress drain;
  const auto row = [](int total, const char* time) {
    return Value::List{Value::list({"total", total, time})};
  };
  EXPECT_TRUE(drain.has_advanced(row(1, "10:00")));
  EXPECT_TRUE(drain.has_advanced(row(2, "10:01")));
  EXPECT_FALSE(drain.has_advanced(row(2, "10:02")));
}

}  // namespace
}  // namespace faultrig::live
