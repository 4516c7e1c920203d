// Parses TOML into a tree of tables that keep their source locations. No other code uses the TOML
// library. Dates and times are rejected, except that a caller may allow plain dates.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/options.hpp"

namespace faultrig {

struct TomlTable {
  // Plain values and arrays of them. An inline table appears both here, as a map, and in `tables`.
  Options options;
  std::map<std::string, TomlTable> tables;              // [name], also inline
  std::map<std::string, std::vector<TomlTable>> lists;  // [[name]]
  int line = 0;
  int column = 0;

  // Returns `options`. Throws UsageError if there is a subtable that is not inline.
  const Options& plain() const;
  // Throws UsageError for a subtable or list that is not in `known`. For plain values, use
  // `options.expect_only`.
  void expect_only_tables(const std::vector<std::string>& known) const;
  // Returns a subtable, which is empty if it is absent. Throws UsageError if `name` is a plain
  // value or a list.
  const TomlTable& table(const std::string& name) const;
  // Returns the tables [[name]], or none if absent. Throws UsageError if `name` is something else.
  const std::vector<TomlTable>& list(const std::string& name) const;
};

// Whether a TOML date such as 2027-03-01 is an error, or is read as a string.
enum class Days { refused, as_text };

// Parses TOML text into its root table. Throws UsageError with file, line and column; never
// anything else.
TomlTable read_toml(std::string_view text, const std::string& file, Days days = Days::refused);

// These format a key and a value as TOML. A nil value throws UsageError, because TOML has no null.
std::string toml_key(std::string_view key);
std::string toml_value(const Value& value);

}  // namespace faultrig
