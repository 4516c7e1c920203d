// The SQL for the steps of transactions. Each step has several forms with the same meaning, since a
// database's bugs are often in one code path. The idea is that of Jepsen's SQL tests.
//
// Nothing here does I/O. A run draws its mix of forms from its seed, and each step from that mix.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/plan/options.hpp"
#include "harness/random.hpp"
#include "live/clients/sql.hpp"

namespace faultrig::live {

// The tables of the transactions.
struct SqlLayout {
  // `rows` are registers that are inserted, deleted and selected by their value.
  enum class Content { lists, registers, rows };

  SqlLayout(SqlDialect sql_dialect, const ClientSettings& settings);

  std::vector<std::string> tables() const;
  std::string table_of(const Value& key) const;
  // Returns the statements that create the tables and indexes if they are missing.
  std::vector<std::string> schema() const;
  // Returns statement `number` of a cycle that adds a column and an index on it, drops both, and
  // continues with the next table.
  std::string schema_change(std::uint64_t number) const;

  SqlDialect dialect;
  Content content;
  std::string name;        // of the first table
  bool has_index = false;  // on a copy of the key; for `rows`, on the value
  bool has_several_tables = false;
};

// One way of writing a step in SQL.
struct SqlForm {
  std::string name;  // empty: the plainest
  bool by_index = false;
};

// The forms that a run uses.
class SqlFormMix {
 public:
  // The forms in `client.forms`, or else those that the seed picks. Throws UsageError.
  SqlFormMix(SqlDialect dialect, const ClientSettings& settings);

  bool has(std::string_view form) const;
  const std::vector<std::string>& names() const { return names_; }
  // Picks a random form for the step. A read-only transaction gets none that takes locks, so that
  // it also works on a standby.
  SqlForm draw(const Value& access, bool is_read_only, Random& rng) const;
  // Removes a form from the mix, and replaces the last form of writes by "update-insert". Returns
  // false if it was not in the mix or has no alternative.
  bool drop(const std::string& form);

 private:
  std::vector<std::string> names_;
};

// Whether `access` is a well-formed step of a transaction, such as ["append", key, value].
bool is_sql_step(const Value& access);
bool is_sql_read(const Value& access);
// Returns whether the transaction step is a write, or a read in a form that locks rows.
bool takes_row_lock(const Value& access, const SqlForm& form);
// Whether the server does not know the statement's syntax or feature.
bool is_unsupported_sql(const SqlRefusal& error);
std::string begin_statement(SqlDialect dialect, const std::string& isolation);
// Summarizes a result as "no rows", "1,2" or "1 row changed".
std::string sql_result_text(std::string_view statement, const SqlRows& rows);

// The statements of one step. Which one comes next may depend on the result of the last.
class SqlStep {
 public:
  using Quote = std::function<std::string(std::string_view)>;
  // Requires is_sql_step(access).
  SqlStep(const SqlLayout& layout, Value access, const SqlForm& form, const Quote& quote);

  bool is_done() const { return next_ == done; }
  const std::string& statement() const { return program_.at(next_).text; }
  // Consumes the result of `statement` and advances. Throws `SqlRefusal` if the transaction must be
  // rolled back.
  void take(const SqlRows& rows);
  // Moves on to the fallback statement if the step expected this duplicate key error, and returns
  // whether it did.
  bool recovers_from(const SqlRefusal& error);
  // Returns the micro-operation, such as ["r", key, value], with the value that it read filled in.
  const Value& result() const { return access_; }

 private:
  static constexpr std::size_t done = 100, aborted = 101;
  // A statement, and the index of the one that follows it in each case.
  struct Instruction {
    std::string text;
    std::size_t then = done, if_no_row = done, if_duplicate = aborted;
  };
  // Builds the statements for a write, append or insert in the given form, without executing them.
  void plan_write(const SqlLayout& layout, const SqlForm& form, const Quote& quote);
  // Converts a query's rows to the result of the read: a list, a register's value (nil without a
  // row), or a map for a predicate read.
  Value value_read(const SqlRows& rows) const;

  SqlLayout::Content content_;
  Value access_;
  std::vector<Instruction> program_;
  std::size_t next_ = 0;
};

}  // namespace faultrig::live
