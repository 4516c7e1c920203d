// The small languages inside compose files: variables, commands, durations, sizes and ports.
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

// The variables of a compose file: ${NAME:-default} and its relatives, and files of NAME=value.
//
// Source: docs.docker.com/reference/compose-file/interpolation, .../how-tos/environment-variables.
// Cost: linear in the text.

// What a name stands for; nothing when it is not set.
using VariableLookup = std::function<std::optional<std::string>(const std::string& name)>;

// $NAME, ${NAME}, ${NAME:-default}, ${NAME-default}, ${NAME:?why}, ${NAME?why}, ${NAME:+other},
// ${NAME+other}, and $$ for a dollar; a dollar that begins no variable is kept; without the colon
// an empty value is one. What is not set is empty and noted in `unset`. Throws UsageError without a
// place.
std::string with_variables(std::string_view text, const VariableLookup& value_of,
                           std::set<std::string>& unset);

using VariableList = std::vector<std::pair<std::string, std::optional<std::string>>>;
// The entries NAME=value or NAME: value of an .env file, each name once with its last value. A NAME
// alone has no value. A quoted value may span lines. Variables are replaced except in single quotes
// and in a raw file. Throws UsageError with its place in `file`.
VariableList read_variable_file(std::string_view text, const std::string& file,
                                const VariableLookup& value_of, bool is_raw = false);

// The small languages of compose files: commands, durations, sizes, ports, lists that may be maps.

// What whoever reads a part of the file has to know, and may tell.
struct ComposeReading {
  std::string file;
  std::filesystem::path folder;  // of the file
  VariableLookup value_of;
  std::vector<std::string> notes = {};
  std::string override_file = {};

  SourcePlace place_of(const YamlTree& value) const {
    return {value.is_from_override ? override_file : file, value.line, value.column};
  }
  UsageError error(const YamlTree& place, std::string message, std::string hint = "") const {
    return place_of(place).error(std::move(message), std::move(hint));
  }
  void note(const SourcePlace& place, std::string_view text);
  void note(const YamlTree& place, std::string_view text) { note(place_of(place), text); }
  // As paths of this machine are written: relative to the file, or to ~.
  std::string path(const std::string& text) const;

  // Throw UsageError when it is something else.
  const std::string& text(const YamlTree& value, std::string_view name) const;
  int number(const YamlTree& value, std::string_view name, int low, int high) const;
  bool flag(const YamlTree& value, std::string_view name) const;
  const std::vector<YamlField>& map(const YamlTree& value, std::string_view name) const;
  // A list of texts, or one.
  std::vector<std::string> texts(const YamlTree& value, std::string_view name) const;
  // A list of words, or words as a shell splits them. Nothing where the file says null.
  std::optional<std::vector<std::string>> command(const YamlTree& value,
                                                  std::string_view name) const;
  // [NAME=value, NAME], or {NAME: value}.
  VariableList assignments(const YamlTree& value, std::string_view name) const;
  // "1m30s", "500ms".
  std::chrono::nanoseconds duration(const YamlTree& value, std::string_view name) const;
  // "64m", "1gb", 1024.
  std::int64_t bytes(const YamlTree& value, std::string_view name) const;
};

// The port inside of "8080:80", "127.0.0.1:8080:80/tcp", "80" and "3000-3005"; 0 when there is
// none, or of UDP.
int port_inside(std::string_view text);

}  // namespace faultrig::live
