#include "live/clients/raw_requests.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "live/clients/declined_statements.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/sql_parameters.hpp"
#include "live/clients/sql_statements.hpp"

namespace faultrig::live {
namespace {

std::string bound_sql(std::string_view sql, const Value::List& values,
                      SqlDialect dialect = SqlDialect::postgres) {
  return bind_parameters(sql, values, dialect,
                         [](std::string_view text) { return "<" + std::string(text) + ">"; });
}

TEST(SqlParameters, each_value_becomes_one_literal) {
  EXPECT_EQ(bound_sql("SELECT $2,1-$1", {-5, "it's $1"}), "SELECT  <it's $1> ,1- (-5) ");
  EXPECT_THROW(bound_sql("SELECT $2", {1}), std::invalid_argument);
  EXPECT_THROW(bound_sql("SELECT '$1'", {1}), std::invalid_argument);
}

TEST(SqlParameters, quotes_and_comments_hide_parameters_and_semicolons) {
  for (const char* sql : {"'a''$1;b'", "E'\\'$1;b'", "$x$ $1;b $x$", "/* /* */ $1;b */", "a$1",
                          "1; -- $1;b", "\"$1;b\""}) {
    EXPECT_EQ(bound_sql(sql, {}), sql);
    EXPECT_LE(split_statements(sql, SqlDialect::postgres).size(), 1) << sql;
  }
  EXPECT_EQ(split_statements("'\\';b' # ;c", SqlDialect::mysql).size(), 1);
  EXPECT_EQ(split_statements("'\\';b", SqlDialect::postgres).size(), 2);
}

TEST(SqlParameters, a_keyword_is_not_part_of_a_name_or_a_string) {
  EXPECT_EQ(find_keyword("select from_id, 'from' from t", "from"), 23);
  EXPECT_EQ(find_keyword("select somewhere", "where"), std::string::npos);
}

TEST(RawRequests, paths_and_queries_are_encoded) {
  const auto request = [](const char* json) { return raw_http_request(parse_json(json), {}); };
  EXPECT_EQ(request(R"({"path":["a/b",7],"query":{"q":"x&y"}})").target, "/a%2Fb/7?q=x%26y");
  EXPECT_EQ(request(R"({"path":"/a b\r\n"})").target, "/a%20b%0D%0A");
  EXPECT_THROW(request(R"({"path":"/","headers":{"a":"b\r\nc: d"}})"), std::invalid_argument);
}

TEST(Answers, a_path_picks_from_lists) {
  const Value body = parse_json(R"({"all":[{"id":1},{"id":2}],"none":null})");
  EXPECT_EQ(value_at_json_path(body, "all.*.id"), Value::list({1, 2}));
  EXPECT_EQ(value_at_json_path(body, "all.1.id"), Value(2));
  EXPECT_EQ(value_at_json_path(body, "none.*.id"), Value::list({}));
  EXPECT_EQ(value_at_json_path(body, "all.*.name"), std::nullopt);
  EXPECT_EQ(value_at_json_path(body, "all.2"), std::nullopt);
}

TEST(Answers, a_path_continues_into_json_that_is_stored_as_text) {
  EXPECT_EQ(value_at_json_path(Value::list({R"({"id":1})", R"({"id":2})"}), "*.id"),
            Value::list({1, 2}));
  EXPECT_EQ(value_at_json_path(Value::list({"id"}), "*.id"), std::nullopt);
  EXPECT_EQ(value_at_json_path(Value("null"), "*"), std::nullopt);
}

SqlStatements statements_of(const char* sql) { return {sql, SqlDialect::postgres}; }

TEST(SqlStatements, are_one_transaction_unless_one_commits_before_the_last) {
  for (const char* sql : {"UPDATE a SET n = 1; UPDATE b SET n = 1", "BEGIN;\nCALL f();\nCOMMIT;\n",
                          "BEGIN; UPDATE a SET n = CASE WHEN b THEN 1 END; SELECT 1; END"}) {
    EXPECT_FALSE(statements_of(sql).may_commit_early()) << sql;
  }
  for (const char* sql : {"BEGIN; CALL f(); COMMIT; SELECT 1", "BEGIN; CALL f();\nEND;\nSELECT 1",
                          "BEGIN; CALL f(); -- done\nEND; SELECT 1"}) {
    EXPECT_TRUE(statements_of(sql).may_commit_early()) << sql;
  }
}

TEST(SqlStatements, end_with_a_call_also_before_a_commit) {
  EXPECT_TRUE(statements_of("call f($1);").ends_with_call());
  EXPECT_TRUE(statements_of("BEGIN;\nCALL f($1);\nCOMMIT").ends_with_call());
  EXPECT_FALSE(statements_of("CALL f($1); UPDATE a SET n = 1 WHERE n = 0").ends_with_call());
  EXPECT_FALSE(statements_of("UPDATE calls SET n = 1").ends_with_call());
}

TEST(SqlStatements, are_one_write_despite_comments_transactions_and_notifications) {
  for (const char* sql :
       {"-- only the holder\nUPDATE a SET s = ';'", "BEGIN; DELETE FROM a; COMMIT",
        "UPDATE a SET n = 1; SELECT pg_notify('a', '')"}) {
    EXPECT_TRUE(statements_of(sql).is_single_write()) << sql;
  }
  EXPECT_FALSE(statements_of("UPDATE a SET n = 1; INSERT INTO log VALUES (1)").is_single_write());
}

TEST(SqlStatements, may_be_one_compound_statement_of_mariadb) {
  const SqlStatements block("BEGIN NOT ATOMIC INSERT INTO a VALUES (1); DELETE FROM b; END",
                            SqlDialect::mysql);
  EXPECT_TRUE(block.is_compound());
  EXPECT_FALSE(block.is_single_write());
  EXPECT_FALSE(SqlStatements("BEGIN; DELETE FROM b; COMMIT", SqlDialect::mysql).is_compound());
}

// Returns "+" for each result that is a success.
std::string outcomes_of_transfers(const std::vector<int>& results) {
  TransferFlags flags;
  std::string marks;
  for (const int result : results) marks += flags.declines(result) ? '-' : '+';
  return marks;
}

TEST(TransferFlags, zero_declines_only_where_it_cannot_be_a_balance_or_a_success) {
  EXPECT_EQ(outcomes_of_transfers({1, 1, 1, 0, 1, -1}), "+++-+-");
  EXPECT_EQ(outcomes_of_transfers({0, 0, 0, 1, 1, 1, 0}), "+++++++");
  EXPECT_EQ(outcomes_of_transfers({17, 1, 1, 1, 0}), "+++++");
  EXPECT_EQ(outcomes_of_transfers({1, 1, 1, 4, 0}), "+++++");
}

}  // namespace
}  // namespace faultrig::live
