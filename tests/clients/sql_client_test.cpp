// Transactions in SQL: the statements in their order, and what is known when one fails.
#include "live/clients/sql.hpp"

#include <gtest/gtest.h>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <map>
#include <vector>

#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

struct Said {
  std::vector<std::string> statements;
  std::map<std::string, std::string> rows;  // the field that a statement finds
  std::string refused, breaks;              // statements that end so
  std::string hangs;                        // "login", or a statement that is never answered
};

// A database that has its tables, and says what the test wants.
class SaidSession final : public SqlSession {
 public:
  SaidSession(Said& said, boost::asio::io_context& loop) : said_(said), never_(loop) {}
  boost::asio::awaitable<void> connect(NodeAddress) override {
    if (said_.hangs == "login") co_await hang();
  }
  boost::asio::awaitable<SqlRows> run(std::string statement) override {
    SqlRows told;
    if (statement.find("faultrig_ready") != std::string::npos) {
      told.rows.push_back({"1"});
      co_return told;
    }
    said_.statements.push_back(statement);
    if (statement == said_.hangs) co_await hang();
    if (statement == said_.refused) throw SqlRefusal("could not serialize", true);
    if (statement.starts_with("MERGE")) throw SqlRefusal("syntax error", false, "42601");
    if (statement.starts_with("UPDATE")) told.changed = 1;
    if (statement == said_.breaks) {
      throw boost::system::system_error(boost::asio::error::connection_reset);
    }
    const auto row = said_.rows.find(statement);
    if (row != said_.rows.end()) told.rows.push_back({row->second});
    co_return told;
  }
  void close() override { never_.cancel(); }
  std::string quoted(std::string_view text) override { return "'" + std::string(text) + "'"; }
  std::string standby_query() override { return "STANDBY?"; }
  std::string generated_key() override { return "KEY"; }
  std::string upsert(const std::string&, const std::string& key,
                     const std::string& value) override {
    return "SET " + key + " " + value;
  }

 private:
  boost::asio::awaitable<void> hang() {
    never_.expires_at(boost::asio::steady_timer::time_point::max());
    co_await never_.async_wait(boost::asio::use_awaitable);
  }

  Said& said_;
  boost::asio::steady_timer never_;
};

struct Nowhere : ClientNetwork {
  int open_client_socket(int) override { return -1; }
  NodeAddress address_of(const std::string&) const override { return {"127.0.0.1", 1}; }
};

ClientMaker client_of(Said& said, const std::string& workload, ClientSettings settings = {}) {
  settings.workload = workload;
  return sql_client(settings, SqlDialect::postgres, [&](const ClientContext& place) {
    return std::make_unique<SaidSession>(said, place.loop);
  });
}

std::string asked(Said& said, const std::string& workload, const Value& body) {
  Nowhere nowhere;
  return AskingClient(client_of(said, workload), nowhere).told(body);
}

Value transaction(const Value& first, const Value& second) {
  return Value::map({{"type", "txn"}, {"txn", Value::list({first, second})}});
}
const Value read_and_append =
    transaction(Value::list({"r", 1, Value()}), Value::list({"append", 2, 5}));

const std::string append_five =
    "INSERT INTO faultrig_list (k, v) VALUES ('2', '5') ON CONFLICT (k) DO UPDATE SET v = "
    "faultrig_list.v || ',5'";

TEST(SqlClient, appends_within_a_transaction) {
  Said said;
  said.rows["SELECT v FROM faultrig_list WHERE k = '1'"] = "3,4";
  EXPECT_EQ(asked(said, "append", read_and_append),
            R"({"txn":[["r",1,[3,4]],["append",2,5]],"type":"txn_ok"})");
  EXPECT_EQ(said.statements,
            (std::vector<std::string>{"BEGIN", "SELECT v FROM faultrig_list WHERE k = '1'",
                                      append_five, "COMMIT"}));
  said.rows.clear();
  EXPECT_EQ(asked(said, "append", read_and_append),
            R"({"txn":[["r",1,[]],["append",2,5]],"type":"txn_ok"})");
}

TEST(SqlClient, writes_registers_within_a_transaction) {
  Said said;
  said.rows["SELECT v FROM faultrig_register WHERE k = '1'"] = "3";
  const Value body = transaction(Value::list({"r", 1, Value()}), Value::list({"w", 2, 5}));
  EXPECT_EQ(asked(said, "txn", body), R"({"txn":[["r",1,3],["w",2,5]],"type":"txn_ok"})");
  EXPECT_EQ(said.statements.at(2),
            "INSERT INTO faultrig_register (k, v) VALUES ('2', '5') ON CONFLICT (k) DO UPDATE SET "
            "v = '5'");
}

TEST(SqlClient, knows_what_a_failed_transaction_did) {
  Said refused;
  refused.refused = "COMMIT";
  EXPECT_EQ(parse_code(asked(refused, "append", read_and_append)), 30) << "nothing happened";
  Said before;
  before.breaks = append_five;
  EXPECT_EQ(asked(before, "append", read_and_append), "not sent") << "it was never committed";
  Said after;
  after.breaks = "COMMIT";
  EXPECT_EQ(asked(after, "append", read_and_append), "broken") << "perhaps it was";
  Said unknown;
  const Value body = transaction(Value::list({"r", 1, Value()}), Value::list({"incr", 2, 5}));
  EXPECT_EQ(parse_code(asked(unknown, "txn", body)), 10);
  EXPECT_TRUE(unknown.statements.empty());
}

TEST(SqlClient, drops_and_names_a_form_that_the_server_lacks) {
  Said said;
  Nowhere nowhere;
  ClientSettings settings;
  settings.options.set("forms", Value::list({"merge"}));
  AskingClient client(client_of(said, "append", settings), nowhere);
  EXPECT_EQ(parse_code(client.told(read_and_append)), 14);
  EXPECT_EQ(settings.run->transcriber.sql.dropped.at("merge"), "syntax error");
  EXPECT_NE(client.told(read_and_append).find("txn_ok"), std::string::npos);
}

// The first request waits longer, since tables may have to be made.
TEST(SqlClient, says_how_far_a_request_came_that_was_never_sent) {
  Said said;
  Nowhere nowhere;
  AskingClient client(client_of(said, "append"), nowhere, std::chrono::milliseconds(50));
  EXPECT_NE(client.told(read_and_append).find("txn_ok"), std::string::npos);
  const auto missing = [&](const std::string& hangs) {
    said.hangs = hangs;
    const RpcResult result = client.ask(read_and_append);
    const auto* failure = std::get_if<RpcFailure>(&result);
    return failure == nullptr ? "" : failure->detail;
  };
  EXPECT_EQ(missing("BEGIN"), "n1: not committed within 50 ms");
  EXPECT_EQ(missing("login"), "n1: not logged in within 50 ms");
  EXPECT_EQ(missing("COMMIT"), "n1: no answer within 50 ms");
}

}  // namespace
}  // namespace faultrig::live
