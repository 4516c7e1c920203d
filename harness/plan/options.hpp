// A table of named options from a plan, a manifest or flags. Each value remembers where it was
// written, so that the code that interprets it can report an error with file, line and column.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/errors.hpp"

namespace faultrig {

// A location in an input file, for error messages. It is empty for the command line.
struct SourcePlace {
  std::string file;
  int line = 0;  // from 1; 0 when there is none
  int column = 0;

  // Returns a UsageError at this location, without throwing it.
  UsageError error(std::string message, std::string hint = "") const;

  // Calls `read` and returns its result. If it throws a UsageError without a location, adds this
  // one.
  auto blame(const auto& read) const {
    try {
      return read();
    } catch (const UsageError& refusal) {
      if (!refusal.file.empty()) throw;
      throw error(refusal.message, refusal.hint);
    }
  }
};

class Options {
 public:
  struct Entry {
    Value value;
    int line = 0;
    int column = 0;
    std::string file = {};  // empty if it is the table's file
  };

  Options() = default;
  // `table` is the table's path in messages, such as "nemesis.partition". `line` and `column`
  // locate the table itself.
  Options(std::string file, std::string table, int line = 0, int column = 0);

  void set(std::string name, Value value, int line = 0, int column = 0);
  // Merges `others` into this table, overriding equal names. The entries keep their source
  // locations.
  void take(const Options& others);
  bool has(std::string_view name) const;
  const std::map<std::string, Entry, std::less<>>& entries() const { return entries_; }
  const std::string& table() const { return table_; }

  // These return an option, or `fallback` if it is absent. They throw UsageError if it has the
  // wrong type or is outside [low, high].
  std::int64_t integer(std::string_view name, std::int64_t fallback, std::int64_t low,
                       std::int64_t high) const;
  bool boolean(std::string_view name, bool fallback) const;
  std::string text(std::string_view name, std::string_view fallback) const;
  std::vector<std::string> texts(std::string_view name, std::vector<std::string> fallback) const;
  // Reads an integer option named *_ms as a duration.
  std::chrono::milliseconds milliseconds(std::string_view name, std::chrono::milliseconds fallback,
                                         std::chrono::milliseconds low,
                                         std::chrono::milliseconds high) const;

  // Throws UsageError for the first option that is not in `known`, suggesting the closest name.
  void expect_only(const std::vector<std::string>& known) const;
  // Returns the location of the option, or of the table if the option is absent.
  SourcePlace place(std::string_view name = "") const;
  // Returns a UsageError at the location of the option.
  UsageError error(std::string_view name, std::string message, std::string hint = "") const;

 private:
  const Entry* find(std::string_view name) const;
  // Returns the option's dotted name as messages show it, such as "run.nodes".
  std::string path_of(std::string_view name) const;
  // Returns the error for an option whose value has the wrong type, with any secrets masked.
  UsageError wrong_kind(std::string_view name, std::string_view expected, const Value& value) const;
  std::string file_;
  std::string table_;
  int line_ = 0;
  int column_ = 0;
  std::map<std::string, Entry, std::less<>> entries_;
};

}  // namespace faultrig
