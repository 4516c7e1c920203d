// What clients sent to the system: the transcript of a run, and schedules of SQL statements.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

// What the built-in clients sent for each operation, and what came back: `transcript.jsonl` in the
// run folder. Reports quote it, and `faultrig shrink` replays its SQL.
// A verdict depends on it only where responses may have been misread (runner/misreadings).
//
//   {"event":12,"sent":[{"at":..., "end":..., "request":"COMMIT", "response":"ok"}, ...]}
//   {"sql":{"protocol":"postgres", ...}}     written whenever it changes; the last one counts
//
// Cost: reading finds the lines, and parses only those that are asked for.

inline constexpr std::string_view transcript_file = "transcript.jsonl";

struct SentRequest {
  Time sent{};
  std::optional<Time> answered = {};
  std::string request = {}, response = {};  // shortened, and without secrets
  // For SQL: the index of the transaction's step, its form, and whether it used the secondary
  // index. BEGIN and COMMIT have no form.
  std::size_t step = 0;
  std::string form = {};
  bool by_index = false;

  friend bool operator==(const SentRequest&, const SentRequest&) = default;
};

// What all SQL statements of a run have in common.
struct SqlSetup {
  std::string protocol;   // "postgres" or "mysql"; empty if the clients sent no SQL
  std::string server;     // as it describes itself
  std::string isolation;  // empty: the server's default
  std::vector<std::string> schema;
  std::vector<std::string> forms;              // that the run started with
  std::map<std::string, std::string> dropped;  // forms that the server rejected, and its error
  std::int64_t schema_changes = 0;             // that succeeded

  friend bool operator==(const SqlSetup&, const SqlSetup&) = default;
};

// `event` is the index of the operation's invocation in the history.
std::string transcript_line(std::int64_t event, const std::vector<SentRequest>& requests);
std::string transcript_line(const SqlSetup& setup);

class Transcript {
 public:
  // Lines that are damaged count as missing.
  explicit Transcript(std::string text);

  std::vector<SentRequest> requests_of(std::int64_t event) const;
  const SqlSetup& sql() const { return sql_; }

  // The scripts that `faultrig shrink` has stored beside it, by file name.
  std::map<std::string, std::string> scripts;

 private:
  std::string text_;
  std::unordered_map<std::int64_t, std::size_t> offsets_;  // of the lines, by event
  SqlSetup sql_;
};

// A few SQL transactions with an order for their statements, and what happened when they were sent
// in that order, one at a time. `faultrig shrink` searches such schedules.

// Statements are sent in the order of `at`, as far as their transactions allow.
struct SqlTurn {
  Time at{};
  Time earliest{}, latest{};  // when the original run sent the statement and got the response
};

struct ScheduledStep {
  Value access;      // ["append", 3, 7]
  std::string form;  // empty: the plainest
  bool by_index = false;
  // Not empty. If the form takes more statements than this has turns, they share the last one.
  std::vector<SqlTurn> turns = {{}};
};

struct ScheduledTransaction {
  // `setup` runs before all concurrent transactions, and `check` after them.
  enum class Role { setup, concurrent, check };
  Role role = Role::concurrent;
  std::string node;
  std::vector<ScheduledStep> steps = {};
  SqlTurn commit = {};
};

struct SqlSchedule {
  std::vector<ScheduledTransaction> transactions;
  bool has_index = false;
  bool has_several_tables = false;
};

struct PlayedStatement {
  enum class Kind { other, query, update, error };  // `update`: its row count matters
  std::size_t transaction = 0;
  std::string text;
  Kind kind = Kind::other;
  std::vector<std::string> rows = {};  // with | between the columns
  std::uint64_t changed = 0;
  std::string result = {};  // for people: "1 row changed"
};

struct SqlPlay {
  // False if a statement waited for a lock or lost its connection. The play ended there.
  bool is_complete = false;
  std::vector<std::string> tables;
  std::vector<std::string> schema;
  std::vector<PlayedStatement> statements;
  std::vector<Event> history;  // the process of a transaction is its index
};

// With `recreate` the tables are created anew, as a script would. Emptying them is faster.
using PlaySql = std::function<SqlPlay(const SqlSchedule& schedule, bool recreate)>;

}  // namespace faultrig
