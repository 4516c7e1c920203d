// Readings under which the request templates or `client.answer` name the wrong fields.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "runner/misreadings/responses.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/existing_data.hpp"

namespace faultrig {
namespace {

bool is_name_of_id(const std::string& path) {
  const std::string name = strings::lower_case(path.substr(path.rfind('.') + 1));
  return name == "id" || name == "uuid" || strings::contains_any(name, {"token", "fenc"});
}

// The operations as they would be if `client.answer` named this field. Empty unless that changes
// many of them, since a bug may spare a field that otherwise equals the value.
std::vector<Operation> reading_field(const std::string& path,
                                     const std::vector<SuccessResponse>& responses,
                                     const InvalidRun& run) {
  constexpr std::size_t min_distinct_values = 3, one_change_in = 10;
  std::vector<Operation> operations = run.copy_of_operations();
  std::set<Value> written, seen;
  for (const Operation& update : operations) {
    const bool is_cas = update.f == "cas" && update.input.is_list();
    const Value& value = is_cas ? update.input.as_list().back() : update.input;
    written.insert(Value::list({update.key.value_or(Value()), value}));
  }
  std::size_t changed = 0, foreign = 0;
  for (const SuccessResponse& response : responses) {
    const auto field = response.fields.find(path);
    if (field == response.fields.end()) continue;
    Operation& operation = operations[response.index];
    if (operation.f == "dequeue" && operation.output.is_nil()) continue;
    Value value = operation.f == "generate" ? field->second : as_number_if_possible(field->second);
    if (operation.f == "read" && operation.key) {
      value = without_run_offset(value);
      if (!written.contains(Value::list({*operation.key, value}))) {  // it may be old data
        value = Value();
        ++foreign;
      }
    }
    seen.insert(value);
    if (std::exchange(operation.output, value) != value) ++changed;
  }
  const bool is_plausible = seen.size() >= min_distinct_values && 2 * foreign < responses.size() &&
                            changed * one_change_in >= responses.size();
  return is_plausible ? operations : std::vector<Operation>();
}

}  // namespace

std::string explain_by_other_field(const InvalidRun& run) {
  std::size_t tried = 0;
  for (const auto& [f, responses] : run.responses()) {
    const bool returns_id = f == "generate" || f == "acquire";
    const std::string key = run.client().has(f + "_answer") ? f + "_answer" : "answer";
    const std::string answer = run.client().text(key, "");
    if (answer.empty() || (!returns_id && f != "read" && f != "dequeue")) continue;
    const SuccessResponse& example =
        *std::ranges::max_element(responses.rbegin(), responses.rend(), {},
                                  [](const auto& one) { return one.fields.size(); });
    if (!example.fields.contains(answer)) continue;  // it is a list or a map
    std::set<Value> results;
    for (const SuccessResponse& one : responses) results.insert(run.operation_of(one).output);
    for (const auto& [path, value] : example.fields) {
      // Nothing shows which field is an ID, and any row has a unique one.
      const bool may_be_id =
          2 * results.size() < responses.size() && is_name_of_id(path) && !is_name_of_id(answer);
      if (path == answer || (returns_id && !may_be_id)) continue;
      const std::vector<Operation> operations = reading_field(path, responses, run);
      if (operations.empty() || tried++ >= max_readings) continue;
      if (run.recheck(operations) != Validity::valid) continue;
      return fmt::format(
          "`client.{}` seems to name the wrong field: there is no anomaly if `{}` holds the result "
          "of `{}`, as in `{}`",
          key, shown(path), f, shown(example.text));
    }
  }
  return "";
}

// The list grows with the updates, but holds something other than their elements.
std::string explain_by_other_column(const InvalidRun& run) {
  constexpr std::size_t min_rows = 10, one_element_in = 5;
  const auto& responses = run.responses();
  if (!responses.contains("add") || !responses.contains("read")) return "";
  std::set<Value> missing;
  for (const SuccessResponse& add : responses.at("add"))
    missing.insert(run.operation_of(add).input);
  const std::size_t added = missing.size();
  const Value::List* longest = nullptr;
  for (const SuccessResponse& read : responses.at("read")) {
    const Value& list = run.operation_of(read).output;
    if (!list.is_list()) return "";
    for (const Value& row : list.as_list()) missing.erase(row);
    if (longest == nullptr || list.as_list().size() > longest->size()) longest = &list.as_list();
  }
  const std::size_t found = added - missing.size();
  if (longest == nullptr || longest->size() < std::max(min_rows, added / 2) ||
      found * one_element_in > added) {
    return "";
  }
  return fmt::format(
      "reads returned up to {} rows such as {}, but only {} of the {} elements; check that "
      "`client.read` and `client.answer` return the field that holds {{element}}",
      longest->size(), shown(longest->back().to_string()), found, added);
}

// A query such as SELECT * has the key as its first column.
std::string explain_by_key_column(const InvalidRun& run) {
  constexpr std::size_t min_keys = 3;
  const std::string request = strings::lower_case(run.client().text("read", ""));
  if (!run.responses().contains("read") || !strings::contains(request, "select ")) return "";
  std::set<Value> keys;
  for (const SuccessResponse& response : run.responses().at("read")) {
    const Operation& read = run.operation_of(response);
    if (read.output.is_nil()) continue;
    if (read.key != read.output) return "";
    keys.insert(read.output);
  }
  if (keys.size() < min_keys) return "";
  return "every read returned its own key; make the value the first column of `client.read`";
}

std::string explain_by_missing_owner(const InvalidRun& run) {
  const auto has_owner = [&](const std::string& name) {
    return std::ranges::any_of(run.client().entries(), [&](const auto& entry) {
      return (entry.first.starts_with(name) || entry.first == "headers") &&
             strings::contains(entry.second.value.to_string(), "{owner}");
    });
  };
  if (run.record().plan.workload != "lock" || (has_owner("acquire") && has_owner("release")))
    return "";
  return "`client.acquire` and `client.release` do not both use {owner}, so the server may be "
         "unable to tell the clients apart";
}

std::string explain_by_swapped_accounts(const InvalidRun& run) {
  if (run.record().plan.workload != "bank") return "";
  std::vector<Operation> operations = run.copy_of_operations();
  for (Operation& operation : operations) {
    if (operation.f != "transfer") continue;
    const Value& sent = operation.input;
    operation.input = Value::map({{"amount", sent.field_or_nil("amount")},
                                  {"from", sent.field_or_nil("to")},
                                  {"to", sent.field_or_nil("from")}});
  }
  if (run.recheck(operations) != Validity::valid) return "";
  return "the bank is correct if each transfer moves money the other way; `{from}` and `{to}` seem "
         "to be swapped in `client.transfer`";
}

}  // namespace faultrig
