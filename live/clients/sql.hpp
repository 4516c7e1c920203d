// The workloads in SQL, for every database that speaks it: what is sent in which order. How a
// statement travels, and the few words in which databases differ, are a session's affair.
//
// The workload's tables, such as faultrig_bank (account, balance), are made by the first client
// that misses them; values are JSON text. A transfer reads both balances, computes, and writes
// them, within one transaction: so it shows what the isolation level allows.
//
// A transaction of `txn`, `append`, `long_fork` or `predicate` is one of the database, and
// sql_forms.hpp has the statements for its steps. Every key is a row, so what only touches other
// keys never conflicts (a write skew is possible).
//
// With `primary` a client asks the node that takes writes. It tries one node a request, so each has
// the whole time limit, and stays with the first that is no standby. With `read_from` it looks for
// a standby in the same way, for requests that only read.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "live/clients/client_settings.hpp"
#include "live/clients/outcomes.hpp"
#include "live/clients/sql_parameters.hpp"

namespace faultrig::live {

enum class SqlType : std::uint8_t { text, null, boolean, number, json };

struct SqlRows {
  std::vector<std::vector<std::string>> rows;  // NULL is empty
  std::uint64_t changed = 0;                   // rows that the statement changed
  std::vector<SqlType> types = {};             // of all fields, row by row
  bool is_query = false;                       // the statement has a result set, which may be empty
};

// The database refused the statement, and with it the transaction: nothing of it happened.
struct SqlRefusal : std::runtime_error {
  SqlRefusal(const std::string& text, bool may_succeed_later, std::string sqlstate = "")
      : std::runtime_error(text), is_conflict(may_succeed_later), state(std::move(sqlstate)) {}
  bool is_conflict;   // with another transaction
  std::string state;  // its SQLSTATE; may be empty
};

// Throws what an error of a statement means: SqlRefusal, or LostPeer where nobody knows what came
// of it; the session is then not to be used any more.
[[noreturn]] void throw_sql_error(Meaning meaning, const std::string& text, std::string state);

// Throws EnvironmentError unless the level that a session reports, such as "READ-COMMITTED", is the
// one that was asked for.
void expect_isolation(const std::string& node, const std::string& wanted, std::string reported);

class SqlSession {
 public:
  virtual ~SqlSession() = default;
  // Logged in, or still so. Throws SqlRefusal, boost::system::system_error.
  virtual boost::asio::awaitable<void> connect(NodeAddress address) = 0;
  virtual boost::asio::awaitable<SqlRows> run(std::string statement) = 0;
  virtual void close() = 0;
  // Both use the isolation level that the manifest asks for. The second makes one statement a
  // transaction of its own.
  virtual boost::asio::awaitable<void> begin();
  virtual boost::asio::awaitable<SqlRows> run_and_commit(std::string statement) {
    return run(std::move(statement));
  }

  virtual std::string quoted(std::string_view text) = 0;  // as a literal
  // A statement that finds 1 on a server that takes no writes, else 0.
  virtual std::string standby_question() = 0;
  // The definition of a primary key whose values the server generates.
  virtual std::string generated_key() = 0;
  // Inserts the row, or replaces the value that the key has.
  virtual std::string upsert(const std::string& table, const std::string& key,
                             const std::string& value) = 0;
};

using SqlSessionMaker = std::function<std::unique_ptr<SqlSession>(const ClientPlace&)>;

// What it takes to open a session like those of the run's clients.
struct SqlAccess {
  ClientSettings settings;
  SqlDialect dialect;
  SqlSessionMaker maker;
};

bool has_sql_transactions(std::string_view workload);

// Throws UsageError for an option that is wrong.
ClientMaker sql_client(const ClientSettings& settings, SqlDialect dialect, SqlSessionMaker maker);

}  // namespace faultrig::live
