// Implements the workloads in SQL, for any database. A SqlSession sends the statements and hides
// the differences between dialects.
//
// The first client that finds the workload's tables missing creates them, such as faultrig_bank
// (account, balance). Values are JSON text. A transfer reads both balances, computes, and writes
// them in one transaction, so it exposes what the isolation level allows.
//
// A transaction of `txn`, `append`, `long_fork` or `predicate` becomes a database transaction, with
// the statements of sql_forms.hpp. Every key is a row, so transactions on different keys never
// conflict, and write skew is possible.
//
// With `primary`, a client looks for the node that accepts writes. It tries one node per request,
// so that each gets the full timeout, and stays with the first that is not a standby. With
// `read_from` it looks for a standby in the same way, for read-only requests.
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
  // The part of `rows` that one of several statements returned.
  struct Range {
    std::size_t begin = 0, end = 0;
  };
  // Calls such as pg_notify() and set_config() are left out.
  std::vector<Range> results = {};
  bool counts_writes = false;  // in PostgreSQL, `changed` may also count the rows of a query
};

// Thrown if the database rejected a statement and thus its transaction, which had no effect.
struct SqlRefusal : std::runtime_error {
  SqlRefusal(const std::string& text, bool may_succeed_later, std::string sqlstate = "")
      : std::runtime_error(text), is_conflict(may_succeed_later), state(std::move(sqlstate)) {}
  bool is_conflict;   // whether a concurrent transaction caused it
  std::string state;  // its SQLSTATE; may be empty
};

// Throws the exception for a failed statement: `SqlRefusal` if it definitely had no effect, and
// otherwise `ConnectionLost`, after which the session must not be used.
[[noreturn]] void throw_sql_error(ResponseClass meaning, const std::string& text,
                                  std::string state);

// Throws EnvironmentError unless the level that a session reports, such as "READ-COMMITTED", is the
// one that was asked for.
void expect_isolation(const std::string& node, const std::string& wanted, std::string reported);

// A connection to one kind of database.
class SqlSession {
 public:
  virtual ~SqlSession() = default;
  // Connects and logs in, unless it still is. Throws `SqlRefusal` or boost::system::system_error.
  virtual boost::asio::awaitable<void> connect(NodeAddress address) = 0;
  virtual boost::asio::awaitable<SqlRows> run(std::string statement) = 0;
  virtual void close() = 0;
  // Begins a transaction at the isolation level that the manifest asks for.
  virtual boost::asio::awaitable<void> begin();
  // Runs one statement as a transaction of its own, at the manifest's isolation level.
  virtual boost::asio::awaitable<SqlRows> run_and_commit(std::string statement) {
    return run(std::move(statement));
  }

  virtual std::string quoted(std::string_view text) = 0;  // returns an SQL string literal
  // Returns a query that yields 1 on a read-only server, and 0 otherwise.
  virtual std::string standby_query() = 0;
  // The definition of a primary key whose values the server generates.
  virtual std::string generated_key() = 0;
  // Returns a statement that inserts the row, or replaces the key's value.
  virtual std::string upsert(const std::string& table, const std::string& key,
                             const std::string& value) = 0;
};

using SqlSessionMaker = std::function<std::unique_ptr<SqlSession>(const ClientContext&)>;

// What it takes to open a session like those of the run's clients.
struct SqlAccess {
  ClientSettings settings;
  SqlDialect dialect;
  SqlSessionMaker maker;
};

// Whether the workload is `append`, `txn`, `long_fork` or `predicate`, which use sql_forms.hpp.
bool has_sql_transactions(std::string_view workload);

// Returns a factory of clients that run the workload over these sessions. Throws UsageError for an
// invalid option.
ClientMaker sql_client(const ClientSettings& settings, SqlDialect dialect, SqlSessionMaker maker);

}  // namespace faultrig::live
