// A YAML document as plain values with source locations. Aliases are expanded and merge keys (`<<`)
// are applied, as in Docker Compose.
//
// Source: yaml.org/spec/1.2.2, yaml.org/type/merge.html. Cost: linear in the expanded document,
// which is rejected if it would exceed max_yaml_nodes.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/errors.hpp"

namespace faultrig::live {

inline constexpr std::size_t max_yaml_nodes = 100'000;

struct YamlField;
struct YamlTree {
  enum class Kind { nothing, scalar, list, map };

  Kind kind = Kind::nothing;
  std::string text;               // of a scalar
  std::vector<YamlTree> items;    // of a list
  std::vector<YamlField> fields;  // of a map, in the order of the file; names are unique
  int line = 0, column = 0;       // from 1
  bool is_from_override = false;  // the location is in the override file

  bool is_nothing() const { return kind == Kind::nothing; }
  bool is_scalar() const { return kind == Kind::scalar; }
  bool is_list() const { return kind == Kind::list; }
  bool is_map() const { return kind == Kind::map; }
  // The field of a map; nullptr when there is none.
  const YamlTree* find(std::string_view name) const;
};

struct YamlField {
  std::string name;
  YamlTree value;
};

// The position of each field of a map, for looking up many of them.
using FieldIndex = std::map<std::string, std::size_t>;
FieldIndex index_of_fields(const YamlTree& map);

// Thrown for a feature that only Docker Compose can read.
struct NeedsCompose : UsageError {
  NeedsCompose(const std::string& feature, const std::string& file_name, const YamlTree& place)
      : UsageError("faultrig's built-in reader does not support " + feature,
                   "install Docker Compose 2 or newer, which faultrig then uses to read the file",
                   file_name, place.line, place.column) {}
};

// Parses all documents in the text. Throws UsageError with a location in `file`.
std::vector<YamlTree> read_yaml(std::string_view text, const std::string& file);

}  // namespace faultrig::live
