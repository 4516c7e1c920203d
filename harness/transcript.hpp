// What the built-in clients sent for each operation, and what came back: `transcript.jsonl` in the
// run folder. Reports quote it, and `faultrig shrink` replays its SQL.
// A verdict depends on it only where responses may have been misread (runner/misreadings).
//
//   {"event":12,"sent":[{"at":..., "end":..., "request":"COMMIT", "response":"ok"}, ...]}
//   {"sql":{"protocol":"postgres", ...}}     written whenever it changes; the last one counts
//
// Cost: reading finds the lines, and parses only those that are asked for.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

inline constexpr std::string_view transcript_file = "transcript.jsonl";

// One request that a client sent for an operation, with its response.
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
  std::vector<std::string> forms;              // the statement forms that the run started with
  std::map<std::string, std::string> dropped;  // forms that the server rejected, and its error
  std::int64_t schema_changes = 0;             // how many succeeded

  friend bool operator==(const SqlSetup&, const SqlSetup&) = default;
};

// Formats one line of the file. `event` is the index of the operation's invocation in the history.
std::string transcript_line(std::int64_t event, const std::vector<SentRequest>& requests);
// Formats the line of transcript.jsonl that describes the run's SQL server, schema and statements.
std::string transcript_line(const SqlSetup& setup);

// Looks up the requests of an operation in the text of transcript.jsonl.
class Transcript {
 public:
  // Lines that are damaged count as missing.
  explicit Transcript(std::string text);

  // Returns the requests and responses of the operation whose invocation has this index in the
  // history.
  std::vector<SentRequest> requests_of(std::int64_t event) const;
  const SqlSetup& sql() const { return sql_; }

  // The scripts that `faultrig shrink` has stored beside it, by file name.
  std::map<std::string, std::string> scripts;

 private:
  std::string text_;
  std::unordered_map<std::int64_t, std::size_t> offsets_;  // where each event's line starts
  SqlSetup sql_;
};

}  // namespace faultrig
