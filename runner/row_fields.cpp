#include "runner/row_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/quoted_integer.hpp"

namespace faultrig {
namespace {

std::string field_path(const std::string& parent, std::string_view name) {
  return parent.empty() ? std::string(name) : fmt::format("{}.{}", parent, name);
}

// A list inside a row counts only by its last item, as a history of statuses does.
void add_row_fields(const Value& value, const std::string& path, RowFields& fields) {
  if (value.is_map()) {
    for (const auto& [name, field] : value.as_map())
      add_row_fields(field, field_path(path, name), fields);
  } else if (!value.is_list()) {
    if (!value.is_nil()) fields[path] = unquoted_integer(value);
  } else if (!value.as_list().empty()) {
    add_row_fields(value.as_list().back(), path, fields);
  }
}

// Returns the fields of an object, or the items of a list under their indexes.
Value::Map named_parts(const Value& value) {
  if (value.is_map()) return value.as_map();
  Value::Map parts;
  if (value.is_list()) {
    for (const Value& item : value.as_list())
      parts.emplace_back(std::to_string(parts.size()), item);
  } else if (value.is_string()) {
    try {
      const Value inner = parse_json(value.as_string());
      if (!inner.is_string()) return named_parts(inner);
    } catch (const JsonError&) {
      return {};
    }
  }
  return parts;
}

// Follows `answer` to each element, and gathers the fields beside it. `path` is nothing outside the
// rows.
void collect_rows(const Value& value, std::string_view answer,
                  const std::optional<std::string>& path, RowFields fields, RowsByElement& rows) {
  if (answer.empty()) return rows[unquoted_integer(value)].push_back(std::move(fields));
  const std::string_view step = answer.substr(0, answer.find('.'));
  const std::string_view rest = answer.substr(std::min(step.size() + 1, answer.size()));
  const Value::Map parts = named_parts(value);
  for (const auto& [name, part] : parts) {
    if (path && step != "*" && name != step) add_row_fields(part, field_path(*path, name), fields);
  }
  for (const auto& [name, part] : parts) {
    if (step == "*") {
      collect_rows(part, rest, path.value_or(""), fields, rows);
    } else if (name == step) {
      collect_rows(part, rest, path ? std::optional(field_path(*path, name)) : path, fields, rows);
    }
  }
}

}  // namespace

RowsByElement rows_by_element(const std::vector<std::string>& pages, std::string_view answer) {
  RowsByElement rows;
  try {
    for (const std::string& page : pages) collect_rows(parse_json(page), answer, {}, {}, rows);
  } catch (const JsonError&) {
    return {};
  }
  return rows;
}

}  // namespace faultrig
