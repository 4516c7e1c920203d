// The reading under which a request's extra rows record attempts or steps, and not effects.
//
// APIs mark such rows in too many ways to list. So the rows of the requests that are listed once
// serve as a control: a duplicate is certain only if two rows of one request look like them.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/quoted_integer.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

// The scalar fields of a row and of the rows around it, by their paths.
using RowFields = std::map<std::string, Value>;
using RowsByElement = std::map<Value, std::vector<RowFields>>;

constexpr std::size_t min_control_rows = 10;

std::string field_path(const std::string& parent, std::string_view name) {
  return parent.empty() ? std::string(name) : fmt::format("{}.{}", parent, name);
}

// Of a list inside a row, only the last item counts, as in a history of statuses.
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

// A second effect may well differ in who made it, and on which attempt.
bool describes_origin(const std::string& path, const Value& value) {
  const std::string name = strings::lower_case(path.substr(path.rfind('.') + 1));
  return name == "node" || name == "redelivered" ||
         (value.is_integer() && strings::contains_any(name, {"attempt", "retr", "tries"})) ||
         (strings::contains_any(name, {"worker", "host", "instance", "replica", "consumer"}) &&
          !strings::contains_any(name, {"stat", "error"}));
}

// A charge has taken effect, whatever became of its receipt.
bool describes_notification(const std::string& path) {
  return strings::contains_any(strings::lower_case(path), {"mail", "receipt", "notif", "sms"});
}

void drop_irrelevant_fields(RowFields& row) {
  const bool has_amount = std::ranges::any_of(row, [](const auto& field) {
    return strings::contains_any(strings::lower_case(field.first),
                                 {"amount", "price", "cents", "paid", "charge"});
  });
  std::erase_if(row, [&](const auto& field) {
    return describes_origin(field.first, field.second) ||
           (has_amount && describes_notification(field.first));
  });
}

// What a row says in one field. Rows are compared both by exact values and by kinds of value, since
// a failed attempt may have another status, or lack an ID that differs from row to row.
struct RowTrait {
  std::string path;
  bool is_exact = false;

  // Returns "" for a missing or empty field.
  std::string of(const RowFields& row) const {
    const auto found = row.find(path);
    if (found == row.end() || found->second == Value("")) return "";
    const Value& value = found->second;
    if (value.is_number()) {
      const bool is_code = strings::contains_any(
          strings::lower_case(path), {"stat", "code", "result", "outcome", "type", "kind"});
      if (is_exact && is_code) return value.to_string();
      return value.as_real() > 0 ? "positive" : value.as_real() < 0 ? "negative" : "zero";
    }
    if (!value.is_string()) return value.to_string();
    // Times and IDs have digits. Go's zero time stands for none.
    const std::string& text = value.as_string();
    if (text.starts_with("0001-01-01")) return "";
    return is_exact && text.find_first_of("0123456789") == text.npos ? value.to_string() : "text";
  }
};

using TraitCounts = std::map<std::string, std::size_t>;

// The traits that sort some rows into a few common groups, with the sizes of the groups.
class RowProfile {
 public:
  RowProfile(const std::set<std::string>& paths, const std::vector<const RowFields*>& rows)
      : rows_(rows.size()) {
    for (const std::string& path : paths) {
      for (const bool is_exact : {false, true}) {
        const RowTrait trait{path, is_exact};
        TraitCounts counts;
        for (const RowFields* row : rows) ++counts[trait.of(*row)];
        std::size_t in_rare_groups = 0;
        for (const auto& [group, count] : counts) in_rare_groups += is_rare(count) ? count : 0;
        if (in_rare_groups * 5 <= rows_) traits_.emplace_back(trait, std::move(counts));
      }
    }
  }

  // Returns a field in which the row is unlike nearly all of the profile's rows, if there is one.
  std::optional<std::string> unusual_field(const RowFields& row) const {
    for (const auto& [trait, counts] : traits_) {
      const auto group = counts.find(trait.of(row));
      if (group == counts.end() || is_rare(group->second)) return trait.path;
    }
    return std::nullopt;
  }

  std::optional<std::string> differing_field(const RowFields& one, const RowFields& other) const {
    for (const auto& [trait, counts] : traits_) {
      if (trait.of(one) != trait.of(other)) return trait.path;
    }
    return std::nullopt;
  }

  std::vector<std::string> groups_of(const RowFields& row) const {
    std::vector<std::string> groups;
    for (const auto& [trait, counts] : traits_) groups.push_back(trait.of(row));
    return groups;
  }

 private:
  bool is_rare(std::size_t count) const { return count < 2 || count * 10 < rows_; }

  std::size_t rows_;
  std::vector<std::pair<RowTrait, TraitCounts>> traits_;
};

std::string shown_field(const RowFields& row, const std::string& path) {
  const auto found = row.find(path);
  return found == row.end() ? "missing" : shown(found->second.to_string());
}

// Returns how the extra rows of an element differ from the control's, or "" if two rows do not.
std::string compare_with_control(const std::vector<RowFields>& rows, const RowProfile& control) {
  std::string difference;
  std::size_t ordinary = 0;
  for (const RowFields& row : rows) {
    const std::optional<std::string> path = control.unusual_field(row);
    if (!path && ++ordinary > 1) return "";
    if (path) {
      difference = fmt::format("in one `{}` is {}, unlike in the rows of other requests",
                               shown(*path), shown_field(row, *path));
    }
  }
  return difference;
}

// Without a control, returns how the rows of an element differ, or "" if two are alike.
std::string compare_with_each_other(const std::vector<RowFields>& rows, const RowProfile& all) {
  std::set<std::vector<std::string>> kinds;
  for (const RowFields& row : rows) {
    if (!kinds.insert(all.groups_of(row)).second) return "";
  }
  const std::string path = all.differing_field(rows[0], rows[1]).value_or("");
  return fmt::format("`{}` is {} in one and {} in another", shown(path), shown_field(rows[0], path),
                     shown_field(rows[1], path));
}

}  // namespace

std::map<Value, std::string> find_unusual_rows(const std::vector<std::string>& pages,
                                               std::string_view answer) {
  RowsByElement rows;
  try {
    for (const std::string& page : pages) collect_rows(parse_json(page), answer, {}, {}, rows);
  } catch (const JsonError&) {
    return {};
  }
  std::set<std::string> paths;
  std::vector<const RowFields*> all, single;
  for (auto& [element, of_element] : rows) {
    for (RowFields& row : of_element) {
      drop_irrelevant_fields(row);
      for (const auto& [path, value] : row) paths.insert(path);
      all.push_back(&row);
    }
    if (of_element.size() == 1) single.push_back(&of_element.front());
  }
  constexpr std::size_t max_paths = 1000;  // more come from objects whose keys are data
  if (paths.size() > max_paths) return {};
  const bool has_control = single.size() >= min_control_rows;
  const RowProfile profile(paths, has_control ? single : all);
  std::map<Value, std::string> differences;
  for (const auto& [element, of_element] : rows) {
    if (of_element.size() == 1) continue;
    std::string difference = has_control ? compare_with_control(of_element, profile)
                                         : compare_with_each_other(of_element, profile);
    if (!difference.empty()) differences.emplace(element, std::move(difference));
  }
  return differences;
}

std::string explain_by_unusual_rows(const InvalidRun& run) {
  const std::string& workload = run.record().plan.workload;
  if (workload != "exactly_once" && workload != "set") return "";
  const Options& client = run.client();
  const std::map<Value, std::string> differences =
      find_unusual_rows(run.last_list(), client.text("read_answer", client.text("answer", "")));
  std::optional<Value> example;
  std::vector<Operation> operations = run.copy_of_operations();
  for (Operation& read : operations) {
    if (!read.output.is_list()) continue;
    std::set<Value> seen;
    Value::List elements = read.output.as_list();
    std::erase_if(elements, [&](const Value& element) {
      const bool is_extra = differences.contains(element) && !seen.insert(element).second;
      if (is_extra && !example) example = element;
      return is_extra;
    });
    read.output = Value(std::move(elements));
  }
  if (!example || run.recheck(operations) == Validity::invalid) return "";
  return fmt::format(
      "request {} has several rows, but {}, so they may be attempts or steps and not duplicates; "
      "have `client.read` list only effects, or leave out that field",
      shown(example->to_string()), differences.at(*example));
}

}  // namespace faultrig
