// A few SQL transactions with an order for their statements, and what happened when they were sent
// in that order, one at a time. `faultrig shrink` searches such schedules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

// A statement's position in a schedule. Statements are sent in the order of `at`, as far as their
// transactions allow.
struct SqlStatementTiming {
  Time at{};
  Time earliest{}, latest{};  // when the original run sent the statement and got the response
};

// One read or write of a scheduled transaction.
struct ScheduledStep {
  Value access;      // ["append", 3, 7]
  std::string form;  // which SQL form to use; empty: the simplest
  bool by_index = false;
  // Not empty. If the form takes more statements than this has turns, they share the last one.
  std::vector<SqlStatementTiming> turns = {{}};
};

struct ScheduledTransaction {
  // `setup` runs before all concurrent transactions, and `check` after them.
  enum class Role { setup, concurrent, check };
  Role role = Role::concurrent;
  std::string node;
  std::vector<ScheduledStep> steps = {};
  SqlStatementTiming commit = {};
};

struct SqlSchedule {
  std::vector<ScheduledTransaction> transactions;
  bool has_index = false;
  bool has_several_tables = false;
};

// A statement that was executed in a replay, with its result.
struct ReplayedStatement {
  enum class Kind { other, query, update, error };  // `update`: its row count matters
  std::size_t transaction = 0;
  std::string text;
  Kind kind = Kind::other;
  std::vector<std::string> rows = {};  // with | between the columns
  std::uint64_t changed = 0;
  std::string result = {};  // a readable summary: "1 row changed"
};

// The result of replaying a SqlSchedule.
struct SqlReplayResult {
  // False if a statement waited for a lock or lost its connection, which ended the replay.
  bool is_complete = false;
  std::vector<std::string> tables;
  std::vector<std::string> schema;
  std::vector<ReplayedStatement> statements;
  std::vector<Event> history;              // the process of a transaction is its index
  std::vector<std::string> settings = {};  // of the server, which may affect isolation
  bool has_avoided_wait = false;           // a statement was put off, because it would have waited
};

// Replays a schedule against the database. With `recreate` the tables are created anew, as a script
// would do. Otherwise they are emptied, which is faster.
using SqlReplayFunction =
    std::function<SqlReplayResult(const SqlSchedule& schedule, bool recreate)>;

}  // namespace faultrig
