#include "live/clients/listed_rows.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/quoted_integer.hpp"
#include "checkers/strings.hpp"
#include "live/clients/http_template.hpp"

namespace faultrig::live {
namespace {

// Takes the rows, and the rest of the path.
using RowEdit = std::function<void(Value::List& rows, std::string_view field)>;

// The rows of an object are its values. It becomes a list if the edit removes some.
Value with_edited_values(Value::Map fields, std::string_view field, const RowEdit& edit) {
  Value::List rows;
  for (const auto& [name, row] : fields) rows.push_back(row);
  edit(rows, field);
  if (rows.size() != fields.size()) return {std::move(rows)};
  for (std::size_t i = 0; i < rows.size(); ++i) fields[i].second = std::move(rows[i]);
  return {std::move(fields)};
}

// Edits the rows at the last `*` of the path that a field follows, if there is one.
Value with_edited_rows(const Value& value, std::string_view path, const RowEdit& edit) {
  const std::size_t dot = path.find('.');
  if (dot == path.npos || (!value.is_list() && !value.is_map())) return value;
  const std::string_view step = path.substr(0, dot), rest = path.substr(dot + 1);
  const bool has_rows = step == "*" && !strings::contains(rest, "*.");
  if (value.is_list()) {
    Value::List items = value.as_list();
    if (has_rows) edit(items, rest);
    for (std::size_t i = 0; !has_rows && i < items.size(); ++i) {
      if (step == "*" || step == std::to_string(i))
        items[i] = with_edited_rows(items[i], rest, edit);
    }
    return {std::move(items)};
  }
  Value::Map fields = value.as_map();
  if (has_rows) return with_edited_values(std::move(fields), rest, edit);
  for (auto& [name, field] : fields) {
    if (step == "*" || step == name) field = with_edited_rows(field, rest, edit);
  }
  return {std::move(fields)};
}

constexpr std::string_view statuses_without_effect[] = {
    "failed",    "failure",      "error",    "declined",  "rejected", "refused",
    "denied",    "aborted",      "canceled", "cancelled", "void",     "voided",
    "duplicate", "deduplicated", "skipped",  "ignored",   "noop"};

constexpr std::string_view unfinished_statuses[] = {
    "pending", "processing", "in_progress", "queued", "waiting", "running", "started", "initiated"};

constexpr std::string_view success_flags[] = {"success", "succeeded", "ok", "is_success",
                                              "issuccess"};
constexpr std::string_view effect_flags[] = {"applied", "paid", "charged", "captured"};

// SQL drivers also return a Boolean as a number or as text.
bool is_false_flag(const Value& value) {
  return value == Value(false) || unquoted_integer(value) == Value(0) || value == Value("f") ||
         value == Value("false");
}
bool is_true_flag(const Value& value) {
  return value == Value(true) || unquoted_integer(value) == Value(1) || value == Value("t") ||
         value == Value("true");
}

// Saves parsing most lists twice.
bool names_failed_attempt(const std::string& json) {
  const std::string lower = strings::lower_case(json);
  const auto is_named = [&](std::string_view word) { return strings::contains(lower, word); };
  return is_named("false") || std::ranges::any_of(statuses_without_effect, is_named) ||
         std::ranges::any_of(unfinished_statuses, is_named) ||
         std::ranges::any_of(success_flags, is_named) ||
         std::ranges::any_of(effect_flags, is_named);
}

// A protobuf enum puts its own name first, as in CHARGE_STATUS_FAILED.
bool is_failed_status(const Value& value) {
  if (!value.is_string()) return false;
  const std::string text = strings::lower_case(value.as_string());
  const std::size_t word = text.rfind('_') + 1;
  const std::string_view prefix = std::string_view(text).substr(0, word);
  return (prefix.empty() || prefix.ends_with("status_") || prefix.ends_with("state_")) &&
         strings::is_among(text.substr(word), statuses_without_effect);
}

bool marks_failed_attempt(const Value::Field& field) {
  constexpr std::string_view status_names[] = {"status", "state", "outcome", "result"};
  const std::string name = strings::lower_case(field.first);
  if (is_false_flag(field.second)) return strings::is_among(name, success_flags);
  if (is_true_flag(field.second)) {
    // "failed": 1 may be a count.
    return name == "is_duplicate" || name == "isduplicate" || name == "duplicate" ||
           (field.second == Value(true) && strings::is_among(name, statuses_without_effect));
  }
  if (name == "attributes" && field.second.is_map())  // JSON:API nests a row's own fields
    return std::ranges::any_of(field.second.as_map(), marks_failed_attempt);
  if (!strings::is_among(name, status_names)) return false;
  // Drivers and lookup tables wrap a status, as in {"S": "failed"}.
  if (field.second.is_map() && (name == "status" || name == "state"))
    return std::ranges::any_of(field.second.as_map(), is_failed_status, &Value::Field::second);
  return is_failed_status(field.second);
}

// Such as "payment_status": "card_declined" or "paid": false. JSON:API nests a row's fields.
bool may_mark_failed_attempt(const Value::Field& field) {
  if (field.second.is_map() && field.first == "attributes")
    return std::ranges::any_of(field.second.as_map(), may_mark_failed_attempt);
  const std::string name = strings::lower_case(field.first);
  if (is_false_flag(field.second)) return strings::is_among(name, effect_flags);
  return (name.ends_with("status") || name.ends_with("state")) && field.second.is_string() &&
         strings::contains_any(strings::lower_case(field.second.as_string()),
                               {"failed", "failure", "error", "declined", "rejected"});
}

bool marks_success(const Value::Field& field) {
  constexpr std::string_view words[] = {"succeeded", "success", "completed",
                                        "paid",      "charged", "captured"};
  if (is_true_flag(field.second)) return strings::is_among(field.first, words);
  return field.second.is_string() &&
         strings::is_among(strings::lower_case(field.second.as_string()), words);
}

bool is_status(const Value::Field& field) {
  const std::string name = strings::lower_case(field.first);
  return (name.ends_with("status") || name.ends_with("state")) && field.second.is_string();
}

bool marks_unfinished(const Value::Field& field) {
  return is_status(field) &&
         strings::is_among(strings::lower_case(field.second.as_string()), unfinished_statuses);
}

bool is_unfinished(const Value& row) {
  return row.is_map() && std::ranges::any_of(row.as_map(), marks_unfinished) &&
         std::ranges::none_of(row.as_map(), marks_success);
}

bool is_true_or_positive(const Value& value) {
  const Value number = unquoted_integer(value);
  return is_true_flag(value) || (number.is_number() && number > Value(0));
}

bool names_effect(const Value& value) {
  constexpr std::string_view effects[] = {"succeeded", "paid",    "charged", "captured", "sent",
                                          "delivered", "shipped", "issued",  "booked"};
  return value.is_string() && strings::is_among(strings::lower_case(value.as_string()), effects);
}

// One of several statuses, in an object or in columns, may have failed while another succeeded.
bool has_successful_part(const Value& statuses) {
  const auto has_succeeded = [](const Value& part) {
    return names_effect(part) || marks_success({"", part});
  };
  if (statuses.is_list()) return std::ranges::any_of(statuses.as_list(), has_succeeded);
  return statuses.is_map() &&
         std::ranges::any_of(statuses.as_map(), has_succeeded, &Value::Field::second);
}

// A canceled order may have been charged all the same.
bool has_lasting_effect(const Value& row) {
  if (row.is_list()) return has_successful_part(row);
  if (const Value* const attributes = row.find("attributes")) {
    if (has_lasting_effect(*attributes)) return true;
  }
  const auto is_effect = [](const Value::Field& field) {
    const std::string name = strings::lower_case(field.first);
    if (field.second.is_map() && (name == "status" || name == "state"))
      return has_successful_part(field.second);
    if (is_status(field)) {
      return (strings::contains_any(name, {"payment", "charge"}) && marks_success(field)) ||
             (name == "status" && names_effect(field.second));
    }
    return strings::contains_any(name, {"applied", "paid", "charged", "captured"}) &&
           !strings::contains(name, "unpaid") && is_true_or_positive(field.second);
  };
  const auto is_refund = [](const Value::Field& field) {
    return strings::contains(strings::lower_case(field.first), "refunded") &&
           is_true_or_positive(field.second);
  };
  return row.is_map() && std::ranges::any_of(row.as_map(), is_effect) &&
         std::ranges::none_of(row.as_map(), is_refund);
}

bool has_certainly_failed(const Value& row) {
  if (row.is_list()) return std::ranges::any_of(row.as_list(), is_failed_status);  // of columns
  return row.is_map() && std::ranges::any_of(row.as_map(), marks_failed_attempt);
}

// Returns a test for the rows of this list. An uncertain mark counts only if some row lacks it.
auto failed_attempt_test(const Value::List& rows) {
  const auto may_have_failed = [](const Value& row) {
    return row.is_map() && std::ranges::any_of(row.as_map(), may_mark_failed_attempt) &&
           std::ranges::none_of(row.as_map(), marks_success);
  };
  return [=, do_rows_differ = !std::ranges::all_of(rows, may_have_failed)](const Value& row) {
    return has_certainly_failed(row) || (do_rows_differ && may_have_failed(row));
  };
}

// Whether the object at `step` is another record than the row, such as a payment's order, and the
// row states its own result.
bool speaks_for_itself(const Value& row, std::string_view step) {
  constexpr std::string_view wrappers[] = {"node",  "data", "attributes", "result", "response",
                                           "value", "doc",  "_source",    "body",   "fields"};
  const auto is_result = [](const Value::Field& field) {
    return marks_unfinished(field) || (is_status(field) && marks_success(field)) ||
           (field.first != "ok" && strings::is_among(field.first, success_flags));
  };
  return has_certainly_failed(row) ||
         (!strings::is_among(step, wrappers) && std::ranges::any_of(row.as_map(), is_result));
}

// Returns the rows, each with the fields of the nested objects that lead to its element, as `node`
// does in GraphQL's `edges.*.node.id`. An inner field hides an outer one of the same name.
Value::List with_nested_fields(Value::List rows, std::string_view field) {
  if (!strings::contains(field, ".")) return rows;
  for (Value& row : rows) {
    std::map<std::string, Value> fields;
    const Value* object = &row;
    for (const std::string_view step : strings::split(field, '.')) {
      if (object == nullptr || !object->is_map()) break;
      for (const auto& [name, value] : object->as_map()) fields[name] = value;
      object = speaks_for_itself(*object, step) ? nullptr : object->find(step);
    }
    row = Value(Value::Map(fields.begin(), fields.end()));
  }
  return rows;
}

// An order's status does not explain two equal items within it, and yields to an item's own.
void mark_unique_items(Value::List& items, std::string_view field, const Value::Map& marks) {
  std::map<std::optional<Value>, int> counts;
  for (const Value& item : items) ++counts[value_at_json_path(item, field)];
  for (Value& item : items) {
    if (!item.is_map() || counts.at(value_at_json_path(item, field)) > 1 ||
        std::ranges::any_of(item.as_map(), marks_success)) {
      continue;
    }
    std::map<std::string, Value> fields(marks.begin(), marks.end());
    fields.insert(item.as_map().begin(), item.as_map().end());
    item = Value(Value::Map(fields.begin(), fields.end()));
  }
}

// Parses a list. With a path such as `*.items.*.sku`, the items get the marks of their order.
Value parse_rows(const std::string& body, std::string_view path) {
  const std::size_t last = path.rfind(".*.");
  if (last == path.npos) return parse_json(body);
  const auto hand_down = [&](Value::List& rows, std::string_view list) {
    for (Value& row : rows) {
      if (!row.is_map()) continue;
      Value::Map marks;
      std::ranges::copy_if(row.as_map(), std::back_inserter(marks), [](const Value::Field& field) {
        return marks_failed_attempt(field) || may_mark_failed_attempt(field) ||
               marks_unfinished(field);
      });
      if (marks.empty()) continue;
      row = with_edited_rows(row, std::string(list).append(path.substr(last)),
                             [&](Value::List& items, std::string_view field) {
                               mark_unique_items(items, field, marks);
                             });
    }
  };
  return with_edited_rows(parse_json(body), path.substr(0, last), hand_down);
}

// Returns for each row whether it is a failed attempt beside another row of its element.
std::vector<bool> find_failed_attempts(const Value::List& rows, std::string_view field,
                                       std::vector<MarkedRow>* uncertain) {
  const Value::List flat = with_nested_fields(rows, field);
  // An attempt that was interrupted stays unfinished.
  const auto is_failed_attempt = [has_failed = failed_attempt_test(flat),
                                  some_finish =
                                      !std::ranges::all_of(flat, is_unfinished)](const Value& row) {
    return has_failed(row) || (some_finish && is_unfinished(row));
  };
  std::set<std::optional<Value>> listed;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!is_failed_attempt(flat[i])) listed.insert(value_at_json_path(rows[i], field));
  }
  const std::set<std::optional<Value>> unmarked = listed;
  std::vector<bool> is_extra(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!is_failed_attempt(flat[i])) continue;
    const std::optional<Value> element = value_at_json_path(rows[i], field);
    is_extra[i] = !listed.insert(element).second;
    const bool is_certain = has_certainly_failed(flat[i]) && !has_lasting_effect(flat[i]);
    if (is_extra[i] && uncertain != nullptr && element && !is_certain)
      uncertain->push_back({unquoted_integer(*element), rows[i], unmarked.contains(element)});
  }
  return is_extra;
}

// Erases the values that are marked, counting from `first`.
void erase_marked(Value::List& values, const std::vector<bool>& marks, std::size_t first = 0) {
  Value::List rest;
  for (Value& value : values) {
    if (!marks.at(first++)) rest.push_back(std::move(value));
  }
  values = std::move(rest);
}

Value row_with_only(std::string_view field, Value value) {
  const std::size_t dot = field.find('.');
  if (dot != field.npos) value = row_with_only(field.substr(dot + 1), std::move(value));
  return Value::map({{std::string(field.substr(0, dot)), std::move(value)}});
}

}  // namespace

std::string without_failed_attempts(std::string body, std::string_view path,
                                    std::vector<MarkedRow>* uncertain) {
  if (!names_failed_attempt(body)) return body;
  try {
    const Value all = parse_rows(body, path);
    Value::List all_rows;  // there may be several lists
    std::string_view element_path;
    with_edited_rows(all, path, [&](const Value::List& rows, std::string_view field) {
      all_rows.insert(all_rows.end(), rows.begin(), rows.end());
      element_path = field;
    });
    const std::vector<bool> is_extra = find_failed_attempts(all_rows, element_path, uncertain);
    std::size_t first = 0;
    const Value rest = with_edited_rows(all, path, [&](Value::List& rows, std::string_view) {
      erase_marked(rows, is_extra, std::exchange(first, first + rows.size()));
    });
    return rest == all ? body : rest.to_string();
  } catch (const JsonError&) {
    return body;
  }
}

void drop_failed_attempts(const std::vector<std::string>& bodies, std::string_view path,
                          std::vector<Value::List>& pages, Value::List& ids,
                          std::vector<MarkedRow>& uncertain) {
  if (std::ranges::none_of(bodies, names_failed_attempt)) return;
  Value::List all;
  std::string_view element_path;
  for (std::size_t page = 0; page < pages.size(); ++page) {
    const std::size_t end = all.size() + pages[page].size();
    try {
      with_edited_rows(parse_rows(bodies.at(page), path), path,
                       [&](const Value::List& rows, std::string_view field) {
                         all.insert(all.end(), rows.begin(), rows.end());
                         element_path = field;
                       });
    } catch (const JsonError&) {
      return;
    }
    if (all.size() != end) return;  // a row does not have exactly one element
  }
  const std::vector<bool> is_extra = find_failed_attempts(all, element_path, &uncertain);
  if (ids.size() == all.size()) erase_marked(ids, is_extra);
  std::size_t first = 0;
  for (Value::List& page : pages) {
    const std::size_t size = page.size();
    erase_marked(page, is_extra, first);
    first += size;
  }
}

Value::List failed_elements(const std::string& body, std::string_view path) {
  if (!names_failed_attempt(body)) return {};
  Value::List elements;
  try {
    with_edited_rows(parse_rows(body, path), path,
                     [&](const Value::List& rows, std::string_view field) {
                       const Value::List flat = with_nested_fields(rows, field);
                       const auto is_failed_attempt = failed_attempt_test(flat);
                       for (std::size_t i = 0; i < rows.size(); ++i) {
                         if (is_failed_attempt(flat[i]))
                           elements.push_back(value_at_json_path(rows[i], field).value_or(Value()));
                       }
                     });
  } catch (const JsonError&) {
    return {};
  }
  return elements;
}

RowCounts count_marked_rows(const std::string& body, std::string_view path) {
  RowCounts counts;
  if (!names_failed_attempt(body)) return counts;
  try {
    with_edited_rows(parse_rows(body, path), path,
                     [&](const Value::List& rows, std::string_view field) {
                       for (const Value& row : with_nested_fields(rows, field)) {
                         if (is_unfinished(row)) ++counts.unfinished;
                         if (has_certainly_failed(row)) ++counts.failed;
                       }
                     });
  } catch (const JsonError&) {
    return {};
  }
  return counts;
}

bool is_keyed_by_element(const std::string& body, std::string_view path) {
  const std::size_t star = path.find("*.");
  if (star == path.npos) return false;
  try {
    const Value all = parse_json(body);
    const std::optional<Value> rows =
        star == 0 ? all : value_at_json_path(all, path.substr(0, star - 1));
    const auto is_key = [&](const Value::Field& row) {
      const std::optional<Value> element = value_at_json_path(row.second, path.substr(star + 2));
      return element && unquoted_integer(*element) == unquoted_integer(Value(row.first));
    };
    return rows && rows->is_map() && !rows->as_map().empty() &&
           std::ranges::all_of(rows->as_map(), is_key);
  } catch (const JsonError&) {
    return false;
  }
}

bool is_null_list(std::string_view workload, std::string_view body) {
  return (workload == "set" || workload == "exactly_once" || workload == "delivery") &&
         strings::contains(body, "null") && !strings::contains(body, "[");
}

Value OmittedBalances::fill_in(const Value& body, std::string_view path) {
  return with_edited_rows(body, path, [this](Value::List& rows, std::string_view field) {
    if (!std::ranges::all_of(rows, &Value::is_map) || field.find('.') != field.npos) return;
    double total = 0;
    bool is_complete = !rows.empty();
    for (const Value& row : rows) {
      const Value balance = unquoted_integer(row.field_or_nil(field));
      is_complete = is_complete && balance.is_integer();
      if (balance.is_integer()) total += static_cast<double>(balance.as_integer());
    }
    if (is_complete && !total_) total_ = total;
    if (total_ != total) return;
    for (Value& row : rows) {
      if (row.find(field) != nullptr) continue;
      Value::Map fields = row.as_map();
      fields.emplace_back(field, 0);
      row = Value(std::move(fields));
    }
  });
}

Value OldRowsWithoutField::fill_in(const Value& body, std::string_view path) {
  if (has_sent_update_ && rows_.empty()) return body;
  return with_edited_rows(body, path, [this](Value::List& rows, std::string_view field) {
    if (strings::contains(field, "*")) return;
    for (Value& row : rows) {
      if (!row.is_map() || value_at_json_path(row, field)) continue;
      if (!has_sent_update_) rows_.insert(row);
      if (rows_.contains(row)) row = row_with_only(field, "(an old row without this field)");
    }
  });
}

}  // namespace faultrig::live
