// Parses the small languages inside compose files: variables and .env files, commands, durations,
// sizes, ports, and lists that may be maps.
//
// Source: docs.docker.com/reference/compose-file/interpolation, .../how-tos/environment-variables.
// Cost: linear in the text.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/errors.hpp"
#include "harness/plan/options.hpp"
#include "live/compose/yaml_tree.hpp"

namespace faultrig::live {

// Returns a variable's value, or nothing if it is not set.
using VariableLookup = std::function<std::optional<std::string>(const std::string& name)>;

// Expands $NAME, ${NAME}, ${NAME:-default}, ${NAME-default}, ${NAME:?why}, ${NAME?why},
// ${NAME:+other}, ${NAME+other} and $$. Any other dollar sign is kept. The forms without a colon
// treat an empty value as set. An unset variable expands to nothing and is added to `unset`. Throws
// UsageError without a source location.
std::string expand_variables(std::string_view text, const VariableLookup& value_of,
                             std::set<std::string>& unset);

using VariableList = std::vector<std::pair<std::string, std::optional<std::string>>>;
// Parses the NAME=value or NAME: value entries of an .env file, and returns each name once with its
// last value. A NAME alone has no value. A quoted value may span lines. Variables are expanded
// except in single quotes and in a raw file. Throws UsageError with a location in `file`.
VariableList read_variable_file(std::string_view text, const std::string& file,
                                const VariableLookup& value_of, bool is_raw = false);

// The context for parsing one compose file, with typed accessors for its values. It collects notes
// for the user.
struct ComposeContext {
  std::string file;
  std::filesystem::path folder;  // the folder that contains the file
  VariableLookup value_of;
  std::vector<std::string> notes = {};
  std::string override_file = {};

  SourcePlace location_of(const YamlTree& value) const {
    return {value.is_from_override ? override_file : file, value.line, value.column};
  }
  // Builds a UsageError with the source location of `place`, without throwing it.
  UsageError error(const YamlTree& place, std::string message, std::string hint = "") const {
    return location_of(place).error(std::move(message), std::move(hint));
  }
  // Adds a note for the user to `notes`, prefixed with the file and line.
  void note(const SourcePlace& place, std::string_view text);
  void note(const YamlTree& place, std::string_view text) { note(location_of(place), text); }
  // Resolves a host path, which may be relative to the file or start with ~.
  std::string path(const std::string& text) const;

  // Returns the text of a scalar. This and the accessors below throw UsageError if `value` has the
  // wrong form. `name` is its key, for the message.
  const std::string& text(const YamlTree& value, std::string_view name) const;
  int number(const YamlTree& value, std::string_view name, int low, int high) const;
  // Parses a Boolean such as true, no or on. Throws UsageError for anything else.
  bool flag(const YamlTree& value, std::string_view name) const;
  // Returns the fields of a map, or none for null. Throws UsageError for anything else.
  const std::vector<YamlField>& map(const YamlTree& value, std::string_view name) const;
  // Accepts a list of strings, or a single one.
  std::vector<std::string> texts(const YamlTree& value, std::string_view name) const;
  // Accepts a list of arguments, or a string, which is split as by a shell. Returns nothing for
  // null.
  std::optional<std::vector<std::string>> command(const YamlTree& value,
                                                  std::string_view name) const;
  // Accepts [NAME=value, NAME] or {NAME: value}.
  VariableList assignments(const YamlTree& value, std::string_view name) const;
  // Accepts "1m30s" or "500ms".
  std::chrono::nanoseconds duration(const YamlTree& value, std::string_view name) const;
  // Accepts "64m", "1gb" or 1024.
  std::int64_t bytes(const YamlTree& value, std::string_view name) const;
};

// Returns the container's port in "8080:80", "127.0.0.1:8080:80/tcp" or "80", and the first one in
// "3000-3005". Returns 0 if there is none or it is not TCP.
int parse_container_port(std::string_view text);

}  // namespace faultrig::live
