#include "cli/reference/json_schema.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <vector>

#include "checkers/history/json.hpp"
#include "cli/reference/input_formats.hpp"
#include "harness/plan/spellings.hpp"

namespace faultrig {
namespace {

// The largest integer that every validator reads exactly.
constexpr std::int64_t max_exact_integer = std::int64_t{1} << 53;

constexpr std::size_t max_inline_keys = 12;

class SchemaWriter {
 public:
  Value schema_of_file(const std::string& format, const Key& root) {
    Value::Map fields = type_fields(root, "");
    fields.emplace_back("$schema", "http://json-schema.org/draft-07/schema#");
    fields.emplace_back("title", "faultrig " + format);
    fields.emplace_back("description", root.summary);
    fields.emplace_back("definitions", Value::Map(definitions_.begin(), definitions_.end()));
    return fields;
  }

 private:
  // `path` is that of the key in a file, by which its spellings are known.
  Value::Map type_fields(const Key& key, const std::string& path) {
    if (!key.definition.empty()) return shared_fields(key.definition);
    switch (key.type) {
      case KeyType::any:
        break;
      case KeyType::boolean:
        return {{"type", "boolean"}};
      case KeyType::integer:
        return integer_fields(key);
      case KeyType::text:
        return text_fields(key);
      case KeyType::duration:
        return {{"type", "string"}, {"pattern", "^([0-9.]+([eE][-+]?[0-9]+)?(ms|s|m|h))?$"}};
      case KeyType::list:
        return {{"type", "array"}, {"items", type_fields(key.parts.front(), path)}};
      case KeyType::table:
        return path.empty() || key.parts.size() <= max_inline_keys
                   ? table_fields(key, path)
                   : defined_once(table_fields(key, path), path);
      case KeyType::map:
        return {{"type", "object"},
                {"additionalProperties", type_fields(key.parts.front(), path + ".NAME")}};
      case KeyType::one_of: {
        Value::List alternatives;
        for (const Key& one : key.parts) alternatives.emplace_back(type_fields(one, path));
        return {{"anyOf", alternatives}};
      }
    }
    return {};
  }

  static Value::Map integer_fields(const Key& key) {
    Value::Map fields = {{"type", "integer"}};
    if (key.min >= -max_exact_integer) fields.emplace_back("minimum", key.min);
    if (key.max <= max_exact_integer) fields.emplace_back("maximum", key.max);
    return fields;
  }

  static Value::Map text_fields(const Key& key) {
    Value::Map fields = {{"type", "string"}};
    if (!key.choices.empty()) {
      fields.emplace_back("enum", Value::List(key.choices.begin(), key.choices.end()));
    }
    if (!key.pattern.empty()) fields.emplace_back("pattern", key.pattern);
    return fields;
  }

  Value::Map table_fields(const Key& table, const std::string& path) {
    Value::Map properties;
    Value::List required;
    for (const Key& key : table.parts) {
      const std::string shown = shown_key(path, key.name);
      Value::Map fields = type_fields(key, path.empty() ? key.name : path + "." + key.name);
      if (shown != key.name || !key.replacement.empty()) {
        properties.emplace_back(key.name,
                                as_old_name(fields, shown != key.name ? shown : key.replacement));
        if (shown == key.name) continue;
      } else if (key.is_required) {
        required.emplace_back(key.name);
      }
      const std::string more =
          key.default_text.empty() ? "" : " Default: " + key.default_text + ".";
      fields.emplace_back("description", key.summary + more);
      if (more.empty() && !key.default_value.is_nil())
        fields.emplace_back("default", key.default_value);
      properties.emplace_back(shown, std::move(fields));
    }
    Value::Map fields = {
        {"type", "object"}, {"additionalProperties", false}, {"properties", properties}};
    if (!required.empty()) fields.emplace_back("required", required);
    return fields;
  }

  // A suite has the same large table in many places.
  Value::Map defined_once(const Value& table, const std::string& path) {
    const auto is_same = [&](const auto& known) { return known.second == table; };
    auto found = std::ranges::find_if(definitions_, is_same);
    if (found == definitions_.end()) {
      std::string name = path;
      while (definitions_.contains(name)) name += "_";
      found = definitions_.emplace(name, table).first;
    }
    return reference_to(found->first);
  }

  static Value::Map reference_to(const std::string& name) {
    return {{"allOf", Value::list({Value::map({{"$ref", "#/definitions/" + name}})})}};
  }

  // It is accepted, but editors need not offer it.
  static Value as_old_name(Value::Map fields, const std::string& name) {
    fields.emplace_back("description", fmt::format("The old name of `{}`.", name));
    fields.emplace_back("deprecated", true);
    fields.emplace_back("x-taplo", Value::map({{"hidden", true}}));
    return fields;
  }

  Value::Map shared_fields(const std::string& name) {
    const Key& key = shared_definition(name);
    return defined_once(
        key.type == KeyType::table ? table_fields(key, name) : type_fields(key, name), name);
  }

  std::map<std::string, Value> definitions_;
};

bool has_properties(const Value& value) {
  if (value.is_list()) return std::ranges::any_of(value.as_list(), has_properties);
  return value.is_map() && std::ranges::any_of(value.as_map(), [](const Value::Field& field) {
           return field.first == "properties" || has_properties(field.second);
         });
}

// One line for each key, so that a changed declaration gives a small diff.
std::string indented_json(const Value& value, const std::string& indent, bool lists_keys) {
  if (!lists_keys && !has_properties(value)) return to_json(value);
  const std::string inner = indent + "  ";
  std::vector<std::string> lines;
  if (value.is_list()) {
    for (const Value& item : value.as_list())
      lines.push_back(inner + indented_json(item, inner, false));
    return fmt::format("[\n{}\n{}]", fmt::join(lines, ",\n"), indent);
  }
  for (const auto& [name, field] : value.as_map()) {
    const bool has_keys =
        (name == "properties" || name == "definitions") && !field.as_map().empty();
    lines.push_back(inner + to_json(name) + ": " + indented_json(field, inner, has_keys));
  }
  return fmt::format("{{\n{}\n{}}}", fmt::join(lines, ",\n"), indent);
}

}  // namespace

std::string json_schema(const std::string& format) {
  const Value schema = SchemaWriter().schema_of_file(format, input_formats().at(format));
  return indented_json(schema, "", true) + "\n";
}

}  // namespace faultrig
