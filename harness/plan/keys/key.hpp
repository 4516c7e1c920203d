// The declaration of a key of an input file: its type, its default and one sentence about it.
//
// Each key is declared once. The readers take its default, its range and the hints for typos from
// here, and cli/reference makes the JSON Schemas and the reference pages of the same declarations.
// Rules that involve several keys stay with the readers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/options.hpp"

namespace faultrig {

enum class KeyType {
  any,
  boolean,
  integer,
  text,
  duration,  // a string such as "30s"
  list,      // `parts` has the type of its items
  table,     // `parts` are its keys
  map,       // a table whose keys the user chooses; `parts` has the type of its values
  one_of     // `parts` are the alternatives
};

struct Key {
  std::string name;  // as it is stored; harness/plan/spellings.hpp has the name that users see
  KeyType type = KeyType::any;
  std::string summary = {};
  Value default_value = {};       // the default; nil if there is no fixed one
  std::string default_text = {};  // describes a default that depends on something else
  std::int64_t min = 0, max = 0;
  std::vector<std::string> choices = {};  // the allowed strings; empty allows any
  std::string pattern = {};               // a regex that a text must match
  std::vector<Key> parts = {};
  std::string definition = {};   // names the shared declaration that has its contents
  std::string replacement = {};  // the current name, if this is an old one that still works
  bool is_required = false;

  friend bool operator==(const Key&, const Key&) = default;

  // Returns a copy that is marked as required.
  Key required() const;
  // Returns a copy whose default is documented by this text.
  Key default_is(std::string_view words) const;
  // Returns an alias of this key under its former name.
  Key old_name(std::string_view old) const;

  // Returns the keys of this table, or of the tables in this list or map.
  const std::vector<Key>& keys() const;
  // Returns the nested key with this name, or nullptr if it is not declared.
  const Key* find(std::string_view key) const;
  // Returns the nested key with this name. Throws std::logic_error if it is not declared.
  const Key& at(std::string_view key) const;
  // Returns the names of the nested keys.
  std::vector<std::string> names() const;
  std::vector<std::string> table_names() const;  // the keys that may be written as [tables]

  // This key's value in `options`, or else its default: 0, false or "" if it has none. They throw
  // UsageError for a value of another type or out of range.
  std::int64_t integer(const Options& options) const;
  std::int64_t integer(const Options& options, std::int64_t if_absent) const;
  std::chrono::milliseconds milliseconds(const Options& options) const;
  bool boolean(const Options& options) const;
  std::string text(const Options& options) const;
};

namespace declared {

using Keys = std::vector<Key>;
inline constexpr std::nullopt_t no_default = std::nullopt;

// Each of these declares a key of one type. `fallback` is the key's default.
Key any(std::string_view name, std::string_view summary);
Key boolean(std::string_view name, bool fallback, std::string_view summary);
Key integer(std::string_view name, std::optional<std::int64_t> fallback, std::int64_t min,
            std::int64_t max, std::string_view summary);
Key text(std::string_view name, std::string_view fallback, std::string_view summary);
// Declares a key that takes one of the strings in `choices`, by default `fallback`.
Key choice(std::string_view name, std::string_view fallback, std::vector<std::string> choices,
           std::string_view summary);
Key duration(std::string_view name, std::string_view fallback, std::string_view summary);
Key list(std::string_view name, std::string_view summary, Key item);
// Declares a key that takes a list of strings.
Key texts(std::string_view name, std::string_view summary);
Key table(std::string_view name, std::string_view summary, Keys keys);
// Declares an array of tables, [[name]], each of which has these keys.
Key tables(std::string_view name, std::string_view summary, Keys keys);
// Declares a table whose keys the user chooses, and whose values have the type of `value`.
Key map(std::string_view name, std::string_view summary, Key value);
// Declares a key whose value may have any of these types.
Key one_of(std::string_view name, std::string_view summary, Keys alternatives);

// Returns an unnamed string type, for list items and alternatives.
Key a_text();
// Returns an unnamed type for integers from `min` to `max`.
Key an_integer(std::int64_t min, std::int64_t max);
// Returns an unnamed type for lists of `item`.
Key a_list_of(Key item);

// Declares a table whose keys are defined elsewhere under the same name: by a higher layer, or once
// for several formats.
Key shared_table(std::string_view name, std::string_view summary);
// Declares a string key whose allowed values are defined elsewhere, under the name `definition`.
Key shared_text(std::string_view name, std::string_view definition, std::string_view summary);

// Declares a key that takes a string or a list of strings.
Key one_or_more(std::string_view name, std::string_view summary);
// Declares a key that takes seeds: "1..10", 7, or a list of such values.
Key seed_ranges(std::string_view name, std::string_view summary);

// Concatenates the lists.
Keys joined(std::initializer_list<Keys> lists);
// Merges the keys that have the same name into one, which accepts whatever any of them does. If
// their declarations differ, it has no default.
Keys merged(const Keys& keys);

}  // namespace declared
}  // namespace faultrig
