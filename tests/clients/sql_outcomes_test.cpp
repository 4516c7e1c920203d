// What errors of databases mean, and how sessions are set up, with servers that speak just enough
// of their protocols.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "live/clients/catalog.hpp"
#include "live/clients/outcomes.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

// A code, and what the client is to make of it.
struct ToldError {
  std::string code;
  std::string expected;
};

std::string shown(const std::string& told) {
  const std::int64_t code = parse_code(told);
  return code < 0 ? told : fmt::format("{}", code);
}

// A code that the row is about; those of PostgreSQL and MySQL have five signs.
std::vector<ToldError> errors_in(OutcomeTable table) {
  std::vector<ToldError> errors;
  for (const OutcomeRow& row : table) {
    std::string code(row.code);
    std::ranges::replace(code, 'x', '9');
    const bool is_open = row.meaning == ResponseClass::unknown;
    errors.push_back(
        {code, is_open ? "broken" : fmt::format("{}", static_cast<int>(error_of(row.meaning)))});
  }
  return errors;
}

const ClientProtocol& protocol(const std::string& name) {
  const auto& all = client_protocols();
  return *std::ranges::find(all, name, &ClientProtocol::name);
}

// Writes until every error was told; each begins with `serve` anew where the client had to.
void expect_meanings(const std::string& name, const std::vector<ToldError>& errors,
                     const std::function<void(Peer&, const std::function<ToldError()>&)>& serve) {
  if (protocol(name).make == nullptr) GTEST_SKIP() << "this build has no clients for " << name;
  std::size_t next = 0;
  LoopbackServer server([&](Peer& peer, int) { serve(peer, [&] { return errors.at(next++); }); });
  AskingClient client(protocol(name).make(settings_for(server)), server);
  const Value write = Value::map({{"type", "write"}, {"key", 1}, {"value", 7}});
  for (const ToldError& error : errors) {
    EXPECT_EQ(shown(client.told(write)), error.expected) << error.code;
  }
}

// --- PostgreSQL, version 3 of its protocol ---

std::string big_endian(std::uint32_t number, int bytes) {
  std::string text;
  for (int i = bytes - 1; i >= 0; --i) text += static_cast<char>(number >> (8 * i));
  return text;
}

std::uint32_t number_in(const std::string& bytes) {
  std::uint32_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

std::string postgres_message(char kind, const std::string& content) {
  return kind + big_endian(static_cast<std::uint32_t>(content.size() + 4), 4) + content;
}

std::string postgres_row(const std::string& field) {
  using namespace std::string_literals;
  return postgres_message('T', big_endian(1, 2) + "n\0"s + big_endian(0, 4) + big_endian(0, 2) +
                                   big_endian(25, 4) + big_endian(0xFFFF, 2) + big_endian(0, 4) +
                                   big_endian(0, 2)) +
         postgres_message(
             'D',
             big_endian(1, 2) + big_endian(static_cast<std::uint32_t>(field.size()), 4) + field) +
         postgres_message('C', "SELECT 1\0"s);
}

// A server that has its tables. `respond` gives the messages for any other statement.
void serve_postgres(Peer& peer, const std::function<std::string(const std::string&)>& respond) {
  const std::string ready = postgres_message('Z', "I");
  for (;;) {
    const std::string login = peer.read_bytes(4);
    if (login.size() < 4) return;
    peer.read_bytes(number_in(login) - 4);
    if (number_in(login) != 8) break;
    peer.write("N");  // declines a request for encryption
  }
  peer.write(postgres_message('R', big_endian(0, 4)) + ready);
  while (peer.read_bytes(1) == "Q") {
    std::string statement = peer.read_bytes(number_in(peer.read_bytes(4)) - 4);
    statement.pop_back();
    const bool asks_for_tables = statement.find("faultrig_ready") != std::string::npos;
    peer.write((asks_for_tables ? postgres_row("1") : respond(statement)) + ready);
  }
}

void speak_postgres(Peer& peer, const std::function<ToldError()>& next_error) {
  using namespace std::string_literals;
  serve_postgres(peer, [&](const std::string&) {
    return postgres_message('E', "SERROR\0VERROR\0C"s + next_error().code + "\0Msome words\0\0"s);
  });
}

TEST(PostgresSessions, name_their_level_in_every_transaction_and_read_it_back) {
  if (protocol("postgres").make == nullptr) GTEST_SKIP() << "this build has no PostgreSQL client";
  std::vector<std::string> statements;
  {
    int shown = 0;
    LoopbackServer server([&](Peer& peer, int) {
      serve_postgres(peer, [&](const std::string& statement) {
        statements.push_back(statement);
        if (!statement.ends_with("SHOW transaction_isolation")) return postgres_row("7");
        return postgres_row(++shown <= 2 ? "serializable" : "read committed");
      });
    });
    ClientSettings settings = settings_for(server, "txn");
    settings.options.set("isolation", "serializable");
    AskingClient client(protocol("postgres").make(settings), server);
    const Value empty = Value::map({{"type", "txn"}, {"txn", Value::list({})}});
    EXPECT_EQ(client.told(Value::map({{"type", "read"}, {"key", 1}})),
              R"({"type":"read_ok","value":7})");
    EXPECT_EQ(client.told(empty), R"({"txn":[],"type":"txn_ok"})");
    EXPECT_THROW(client.told(empty), EnvironmentError);
  }
  const std::string alone = "SET TRANSACTION ISOLATION LEVEL serializable; ";
  const std::string begin = "BEGIN ISOLATION LEVEL serializable; SHOW transaction_isolation";
  EXPECT_EQ(statements,
            (std::vector<std::string>{alone + "SHOW transaction_isolation",
                                      alone + "SELECT v FROM faultrig_register WHERE k = '1'",
                                      begin, "COMMIT", begin}));
}

TEST(PostgresOutcomes, are_those_of_the_table) {
  std::vector<ToldError> errors = errors_in(postgres_outcomes());
  for (const char* open : {"40003", "08007", "08006", "58030", "57P01", "XX000", "CR000"}) {
    errors.push_back({open, "broken"});
  }
  for (const char* certain : {"23505", "25006", "42P01"}) errors.push_back({certain, "14"});
  expect_meanings("postgres", errors, speak_postgres);
}

TEST(PostgresOutcomes, need_only_the_older_severity_field) {
  using namespace std::string_literals;
  // Here the code of each error is its severity.
  expect_meanings("postgres", {{"ERROR", "14"}, {"FATAL", "broken"}},
                  [](Peer& peer, const std::function<ToldError()>& next_error) {
                    serve_postgres(peer, [&](const std::string&) {
                      return postgres_message('E', "S" + next_error().code + "\0C23505\0Mno\0\0"s);
                    });
                  });
}

// --- MySQL ---

std::string little_endian(std::uint32_t number, int bytes) {
  std::string text = big_endian(number, bytes);
  std::ranges::reverse(text);
  return text;
}

std::string mysql_packet(int number, const std::string& content) {
  return little_endian(static_cast<std::uint32_t>(content.size()), 3) + static_cast<char>(number) +
         content;
}

std::string read_mysql(Peer& peer) {
  std::string size = peer.read_bytes(4).substr(0, 3);
  std::ranges::reverse(size);
  return peer.read_bytes(number_in(size));
}

// An error number of the server; a code of five signs is an SQLSTATE with a number of no row.
std::string mysql_error(const std::string& code) {
  const bool is_state = code.size() == 5;
  const int number = is_state ? 1'999 : std::stoi(code);
  return '\xFF' + little_endian(static_cast<std::uint32_t>(number), 2) + '#' +
         (is_state ? code : "HY000") + "some words";
}

const std::string mysql_ok("\0\0\0\2\0\0\0", 7);

std::string mysql_rows(const std::vector<std::vector<std::string>>& rows) {
  using namespace std::string_literals;
  const std::string end = "\xFE\0\0\2\0"s;
  const std::string column = "\3def\0\0\0\1n\0\x0C\x21\0\xFF\0\0\0\xFD\0\0\0\0\0"s;
  int number = 0;
  std::string packets = mysql_packet(++number, std::string(1, static_cast<char>(rows[0].size())));
  for (std::size_t i = 0; i < rows[0].size(); ++i) packets += mysql_packet(++number, column);
  packets += mysql_packet(++number, end);
  for (const std::vector<std::string>& row : rows) {
    std::string fields;
    for (const std::string& field : row) fields += static_cast<char>(field.size()) + field;
    packets += mysql_packet(++number, fields);
  }
  return packets + mysql_packet(++number, end);
}

// A server that has its tables. `respond` gives the packets for any other statement.
void serve_mysql(Peer& peer, const std::function<std::string(const std::string&)>& respond) {
  using namespace std::string_literals;
  constexpr std::uint32_t version_41_with_plugins_and_databases = 0x00088209;
  const std::string abilities = little_endian(version_41_with_plugins_and_databases, 4);
  peer.write(mysql_packet(0,
                          "\x0A"
                          "5.7.0\0"s +
                              little_endian(1, 4) + "12345678\0"s + abilities.substr(0, 2) +
                              "\x21" + little_endian(2, 2) + abilities.substr(2) + "\x15" +
                              std::string(10, '\0') + "123456789012\0mysql_native_password\0"s));
  read_mysql(peer);
  peer.write(mysql_packet(2, mysql_ok));
  for (std::string asked; !(asked = read_mysql(peer)).empty() && asked[0] == '\3';) {
    const bool asks_for_tables = asked.find("faultrig_ready") != std::string::npos;
    peer.write(asks_for_tables ? mysql_rows({{"1"}}) : respond(asked.substr(1)));
  }
}

void speak_mysql(Peer& peer, const std::function<ToldError()>& next_error) {
  serve_mysql(peer, [&](const std::string& statement) {
    const bool is_write = statement.find("faultrig_register") != std::string::npos;
    return mysql_packet(1, is_write ? mysql_error(next_error().code) : mysql_ok);
  });
}

class MysqlSessions : public testing::Test {
 protected:
  void SetUp() override {
    if (protocol("mysql").make == nullptr) GTEST_SKIP() << "this build has no MySQL client";
  }

  // Writes to a server whose sessions have that variable, whatever is set, and that refuses the
  // first `refusals` statements. Returns the result of the write that follows them.
  std::string write_with(const std::string& name, const std::string& value, int refusals = 0) {
    statements_.clear();
    LoopbackServer server([&](Peer& peer, int connection) {
      serve_mysql(peer, [&](const std::string& statement) {
        if (connection < refusals) return mysql_packet(1, mysql_error("1047"));
        statements_.push_back(statement);
        return statement.starts_with("SHOW") ? mysql_rows({{name, value}})
                                             : mysql_packet(1, mysql_ok);
      });
    });
    ClientSettings settings = settings_for(server);
    settings.options.set("isolation", "repeatable read");
    run_ = settings.run;
    AskingClient client(protocol("mysql").make(settings), server);
    const Value write = Value::map({{"type", "write"}, {"key", 1}, {"value", 7}});
    for (int i = 0; i < refusals; ++i) EXPECT_EQ(shown(client.told(write)), "14");
    return client.told(write);
  }

  std::vector<std::string> statements_;
  std::shared_ptr<ClientRun> run_;
};

TEST_F(MysqlSessions, are_set_up_before_any_write_also_after_a_refusal) {
  EXPECT_EQ(write_with("tx_isolation", "REPEATABLE-READ", 1), R"({"type":"write_ok"})");
  EXPECT_EQ(statements_.at(0), "SET autocommit = 1");
  EXPECT_EQ(statements_.at(2), "SET SESSION TRANSACTION ISOLATION LEVEL repeatable read");
}

TEST_F(MysqlSessions, stop_the_run_if_a_setting_does_not_hold) {
  for (const auto& [name, value] : {std::pair{"autocommit", "OFF"},
                                    {"tx_isolation", "READ-COMMITTED"},
                                    {"transaction_isolation", "SERIALIZABLE"},
                                    {"sql_select_limit", "1000"},
                                    {"default_storage_engine", "MyISAM"},
                                    {"completion_type", "CHAIN"}}) {
    EXPECT_THROW(write_with(name, value), EnvironmentError) << name;
  }
  EXPECT_EQ(std::ranges::count(statements_, "SET completion_type = 0"), 1);
}

TEST_F(MysqlSessions, decide_what_is_said_of_repeatable_read) {
  RunPlan plan;
  plan.workload = "bank";
  plan.client_options.set("protocol", "mysql");
  plan.client_options.set("isolation", "repeatable read");
  write_with("autocommit", "ON");
  EXPECT_EQ(isolation_note({}, plan, *run_), "InnoDB's repeatable read allows lost updates");
  write_with("innodb_snapshot_isolation", "OFF");
  EXPECT_TRUE(isolation_note({}, plan, *run_).ends_with("innodb_snapshot_isolation is off"));
  write_with("innodb_snapshot_isolation", "ON");
  EXPECT_TRUE(isolation_note({}, plan, *run_).ends_with("still allows write skew"));
  plan.client_options.set("isolation", "");
  EXPECT_TRUE(isolation_note({}, plan, *run_).ends_with("isolation=serializable forbids them"));
}

TEST(IsolationNote, does_not_excuse_what_the_level_forbids) {
  const auto note = [](const char* isolation, const char* checked) {
    RunPlan plan;
    plan.workload = "append";
    plan.promise = checked;
    plan.client_options.set("protocol", "postgres");
    plan.client_options.set("isolation", isolation);
    return isolation_note({}, plan, ClientRun());
  };
  const auto allows = [&](const char* isolation, const char* checked) {
    return note(isolation, checked).find("allows") != std::string::npos;
  };
  EXPECT_FALSE(allows("read committed", "read-committed"));
  EXPECT_FALSE(allows("repeatable read", "snapshot-isolation"));
  EXPECT_FALSE(allows("repeatable read", "read-committed"));
  EXPECT_TRUE(allows("read committed", "snapshot-isolation"));
  EXPECT_TRUE(allows("repeatable read", "serializable"));
  EXPECT_NE(note("repeatable read", "").find("forbids every violation of snapshot-isolation"),
            std::string::npos);
  EXPECT_EQ(note("repeatable read", "none"), "");
}

TEST(MysqlOutcomes, are_those_of_the_table) {
  std::vector<ToldError> errors = errors_in(mysql_outcomes());
  for (const char* open : {"1053", "1105", "1180", "1196", "1317", "1927", "3024", "08S01"}) {
    errors.push_back({open, "broken"});
  }
  errors.push_back({"23000", "14"});
  expect_meanings("mysql", errors, speak_mysql);
}

}  // namespace
}  // namespace faultrig::live
