// Readings under which the request templates or `client.answer` name the wrong fields.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/archives.hpp"
#include "harness/run/operation_errors.hpp"
#include "live/clients/listed_rows.hpp"
#include "runner/composite_ids.hpp"
#include "runner/misreadings/responses.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/existing_data.hpp"

namespace faultrig {
namespace {

bool is_name_of_id(const std::string& path) {
  const std::string name = strings::lower_case(path.substr(path.rfind('.') + 1));
  return name == "id" || name == "uuid" || strings::contains_any(name, {"token", "fenc"});
}

bool is_name_of_time(const std::string& path) {
  return names_time(path) || strings::contains(path, "_at");
}

bool is_name_of_place(const std::string& path) {
  const std::string name = strings::lower_case(path.substr(path.rfind('.') + 1));
  constexpr std::string_view names[] = {"shard", "node", "worker", "host", "server", "region"};
  return strings::is_among(name, names);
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
  std::optional<std::int64_t> initial_count;
  RunOffset offset;
  std::set<Value> shifted_keys;  // any number without the offset is old there
  for (const SuccessResponse& response : responses) {
    const auto field = response.fields.find(path);
    const std::optional<Value>& key = run.operation_of(response).key;
    if (field == response.fields.end() || !key) continue;
    const Value value = as_number_if_possible(field->second);
    if (written.contains(Value::list({*key, offset.remove_from(value)})) &&
        offset.remove_from(value) != value) {
      shifted_keys.insert(*key);
    }
  }
  for (const SuccessResponse& response : responses) {
    const auto field = response.fields.find(path);
    if (field == response.fields.end()) continue;
    Operation& operation = operations[response.index];
    Value value = operation.f == "generate" ? field->second : as_number_if_possible(field->second);
    // The wrong field may look like an empty queue, as the number of items left does.
    if (operation.f == "dequeue" && operation.output.is_nil() &&
        !written.contains(Value::list({Value(), value}))) {
      continue;
    }
    if (operation.f == "read" && operation.key) {
      const Value sent = std::exchange(value, offset.remove_from(value));
      const bool is_old = value == sent && shifted_keys.contains(*operation.key);
      if (is_old || !written.contains(Value::list({*operation.key, value}))) {  // it may be old too
        value = Value();
        ++foreign;
      }
    }
    if (run.record().plan.workload == "counter" && value.is_integer()) {
      initial_count = initial_count.value_or(value.as_integer());
      std::int64_t added = 0;
      if (!__builtin_sub_overflow(value.as_integer(), *initial_count, &added)) value = added;
    }
    seen.insert(value);
    if (std::exchange(operation.output, value) != value) ++changed;
  }
  const bool is_plausible = seen.size() >= min_distinct_values && 2 * foreign < responses.size() &&
                            changed * one_change_in >= responses.size();
  return is_plausible ? operations : std::vector<Operation>();
}

// Whether any read or dequeue has shown an effect of these updates.
bool was_read_back(const std::vector<SuccessResponse>& updates, const InvalidRun& run) {
  std::set<std::pair<std::optional<Value>, Value>> sent;
  for (const SuccessResponse& response : updates) {
    const Operation& update = run.operation_of(response);
    sent.emplace(update.key, update.input.is_list() ? update.input.as_list().back() : update.input);
  }
  for (const auto& [f, responses] : run.responses()) {
    if (f != "read" && f != "dequeue") continue;
    for (const SuccessResponse& response : responses) {
      const Operation& read = run.operation_of(response);
      const auto was_sent = [&](const Value& value) { return sent.contains({read.key, value}); };
      const bool has_counted = run.record().plan.workload == "counter" && read.output != Value(0);
      if (has_counted || was_sent(read.output) ||
          (read.output.is_list() && std::ranges::any_of(read.output.as_list(), was_sent))) {
        return true;
      }
    }
  }
  return false;
}

// A field such as "inserted" that has this number in every response; empty if there is none.
std::string constant_count_in(const std::vector<SuccessResponse>& responses, int number) {
  for (const auto& field : responses.front().fields) {
    const std::string& path = field.first;
    const auto has_number = [&](const SuccessResponse& one) {
      return one.fields.contains(path) && one.fields.at(path) == Value(number);
    };
    const bool is_count =
        strings::contains_any(strings::lower_case(path),
                              {"inserted", "added", "affected", "accepted", "delta", "amount"});
    if (is_count && std::ranges::all_of(responses, has_number)) return path;
  }
  return "";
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
    std::size_t repeats = 0;  // before the first fault, which cannot have caused them
    for (const SuccessResponse& one : responses) {
      if (run.precedes_faults(one) && !results.insert(run.operation_of(one).output).second)
        ++repeats;
    }
    for (const auto& [path, value] : example.fields) {
      // Nothing shows which field is an ID, and any row has a unique one.
      const bool is_time_beside_id =
          f == "generate" && is_name_of_time(answer) && is_name_of_id(path);
      const bool is_category = f == "generate" && results.size() <= 10 &&
                               repeats > 5 * results.size() && !is_name_of_time(path);
      const bool may_be_id = (repeats > 2 * results.size() || is_time_beside_id) &&
                             (is_name_of_id(path) || is_name_of_time(answer) ||
                              is_name_of_place(answer) || is_category) &&
                             !is_name_of_id(answer);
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

std::string explain_by_constant_balances(const InvalidRun& run) {
  if (run.record().plan.workload != "bank" || !run.responses().contains("read")) return "";
  const std::vector<SuccessResponse>& reads = run.responses().at("read");
  std::map<std::string, std::vector<Value>> numbers;
  for (const SuccessResponse& read : reads) {
    if (run.operation_of(read).output != run.operation_of(reads.front()).output) return "";
    for (const auto& [path, value] : read.fields) {
      if (value.is_integer() && strings::contains(path, "0") && !is_name_of_time(path))
        numbers[path].push_back(value);
    }
  }
  for (const auto& [path, values] : numbers) {
    if (std::is_sorted(values.begin(), values.end())) continue;
    return fmt::format(
        "`client.answer` seems to name the wrong field: its balances never change, but `{}` does",
        shown(path));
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

std::string explain_by_null_list(const InvalidRun& run) {
  const auto is_null = [&](const SuccessResponse& read) {
    return run.operation_of(read).output == Value::list({}) &&
           live::is_null_list(run.record().plan.workload, read.text);
  };
  if (!run.responses().contains("read") ||
      !std::ranges::all_of(run.responses().at("read"), is_null))
    return "";
  return "every read returned null in place of a list; check that `client.read` and "
         "`client.answer` lead to the same data as `client.add`";
}

// The queue returns about one item for each enqueue, but never what was sent.
std::string explain_by_other_payload(const InvalidRun& run) {
  constexpr std::size_t min_items = 10;
  const auto& responses = run.responses();
  if (!responses.contains("enqueue") || !responses.contains("dequeue") ||
      was_read_back(responses.at("enqueue"), run)) {
    return "";
  }
  std::size_t items = 0;
  Value example;
  for (const SuccessResponse& dequeue : responses.at("dequeue")) {
    if (run.operation_of(dequeue).output.is_nil()) continue;
    example = run.operation_of(dequeue).output;
    ++items;
  }
  const std::size_t enqueues = responses.at("enqueue").size();
  if (items < std::max(min_items, enqueues / 2) || items > 2 * enqueues) return "";
  return fmt::format(
      "dequeues returned {} items such as {}, but none of the {} values sent; check the names in "
      "`client.enqueue`, and the field in `client.{}`",
      items, shown(example.to_string()), enqueues,
      run.client().has("dequeue_answer") || !command_of_request(run, "dequeue").empty()
          ? "dequeue_answer"
          : "answer");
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

// A query selects several columns, and the first one is a version or mostly holds what nobody
// wrote.
std::string explain_by_first_column(const InvalidRun& run) {
  constexpr std::size_t min_reads = 10;
  const std::string request = strings::lower_case(run.client().text("read", ""));
  if (!strings::contains(request, "select ") || request.find(',') >= request.find(" from ")) {
    return "";
  }
  std::set<std::pair<std::optional<Value>, Value>> written;
  std::size_t reads = 0, foreign = 0;
  for (const Operation& one : run.copy_of_operations()) {
    if (one.f != "read") {
      written.emplace(
          one.key, one.f == "cas" && one.input.is_list() ? one.input.as_list().back() : one.input);
    } else if (one.key && !one.output.is_nil()) {
      ++reads;
      if (!written.contains({one.key, one.output})) ++foreign;
    }
  }
  // A key's values count up from 1, so its version often equals one of them.
  const bool is_version = reads > 0 && strings::contains_any(request.substr(0, request.find(',')),
                                                             {"version", "revision"});
  if (!is_version && (reads < min_reads || 2 * foreign <= reads)) return "";
  return "reads do not seem to return the written values; only the first column of `client.read` "
         "counts, so make that the value";
}

// The system returns every value as a text such as "v17" or "17 EUR".
std::string explain_by_formatted_values(const InvalidRun& run) {
  std::vector<Operation> operations = run.copy_of_operations();
  std::set<std::string> forms;
  Value example;
  for (Operation& read : operations) {
    if ((read.f != "read" && read.f != "dequeue") || read.output.is_nil()) continue;
    if (!read.output.is_string()) return "";
    example = read.output;
    std::string form = example.as_string();
    std::erase_if(form, [](char c) { return (c >= '0' && c <= '9') || c == ','; });
    forms.insert(std::move(form));
    read.output = as_number_if_possible(example);
  }
  if (forms.size() != 1 || run.recheck(operations) != Validity::valid) return "";
  return fmt::format(
      "there is no anomaly if results such as {} stand for their numbers; send and read the plain "
      "number",
      shown(example.to_string()));
}

std::string explain_by_base64(const InvalidRun& run) {
  Value example;
  const auto is_encoded = [&](const Value& value) {
    example = value;
    const auto text = value.is_string() ? from_base64(value.as_string()) : std::nullopt;
    return text && !text->empty() && text->find_first_not_of("0123456789") == std::string::npos;
  };
  for (const Operation& read : run.copy_of_operations()) {
    if ((read.f != "read" && read.f != "dequeue") || read.output.is_nil()) continue;
    const bool is_list = read.output.is_list();
    if (is_list ? !std::ranges::all_of(read.output.as_list(), is_encoded)
                : !is_encoded(read.output))
      return "";
  }
  if (example.is_nil()) return "";
  return fmt::format(
      "every result is a number in Base64, such as {}; ask for the raw value, or decode it in a "
      "client program",
      shown(example.to_string()));
}

// The response to an update shows a default in a field that the request does not have.
std::string explain_by_ignored_field(const InvalidRun& run) {
  constexpr std::size_t min_updates = 3;
  const Options& client = run.client();
  const std::string answer =
      client.text("read_answer", client.text("dequeue_answer", client.text("answer", "")));
  const std::string name = answer.substr(answer.rfind('.') + 1);
  for (const auto& [f, responses] : run.responses()) {
    const std::string request = client.text(f, "");
    // The fields of a `cas` have names of their own.
    const bool stores_value = f == "write" || f == "enqueue" || f == "add";
    if (!stores_value || responses.size() < min_updates || !strings::contains(request, "\":") ||
        strings::contains(request, '"' + name + '"')) {
      continue;
    }
    const auto shows_default = [&](const SuccessResponse& response) {
      const auto field = response.fields.find(response.fields.contains(answer) ? answer : name);
      return field != response.fields.end() &&
             (field->second.is_nil() || field->second == Value(0) || field->second == Value(""));
    };
    if (was_read_back(responses, run)) continue;
    // An envelope has such a field in every response, whatever the request.
    if (name == "data" || name == "result" || !std::ranges::all_of(responses, shows_default))
      continue;
    // A counter's amount need not have the name of its count.
    if (request.starts_with("GET ") || run.record().plan.workload == "counter") {
      return fmt::format(
          "no response to `client.{}` shows an effect; check its method, and the names in its body",
          f);
    }
    return fmt::format(
        "`client.{0}` does not send the field `{1}`, which is empty in every response to it, as in "
        "`{2}`; check the names in its body",
        f, shown(name), shown(responses.front().text));
  }
  return "";
}

// The responses say that each update has added nothing, or one whatever its amount.
std::string explain_by_reported_count(const InvalidRun& run) {
  for (const auto& [f, responses] : run.responses()) {
    if (f != "add" && f != "write" && f != "enqueue") continue;
    std::string field = constant_count_in(responses, 0);
    if (!field.empty() && was_read_back(responses, run)) continue;
    if (field.empty() && run.record().plan.workload == "counter") {
      field = constant_count_in(responses, 1);
      std::vector<Operation> operations = run.copy_of_operations();
      for (Operation& add : operations) {
        if (add.f == "add") add.input = 1;
      }
      if (field.empty() || run.recheck(operations) != Validity::valid) continue;
    }
    if (field.empty()) continue;
    return fmt::format(
        "`{1}` is the same in every response to `{0}`, as in `{2}`, and the reads agree with it; "
        "check the names in `client.{0}`",
        f, shown(field), shown(responses.front().text));
  }
  return "";
}

// A server that does not find the amount in a request may add one.
std::string explain_by_ignored_amount(const InvalidRun& run) {
  if (run.record().plan.workload != "counter" ||
      !strings::contains(run.client().text("add", ""), "{delta}")) {
    return "";
  }
  std::vector<Operation> operations = run.copy_of_operations();
  std::int64_t acknowledged = 0, unknown = 0, sum = 0;
  for (Operation& add : operations) {
    if (add.f != "add" || !add.input.is_integer()) continue;
    if (add.outcome == Outcome::ok) sum += add.input.as_integer();
    ++(add.outcome == Outcome::ok ? acknowledged : unknown);
    add.input = 1;
  }
  // With many unknown outcomes, a counter that loses adds fits this reading too.
  const bool is_distinct = acknowledged + unknown < sum * 3 / 4;
  if (!is_distinct || run.recheck(operations) != Validity::valid) return "";
  return "there is no anomaly if every `add` adds one, whatever its amount; check the name of the "
         "field or parameter that holds {delta} in `client.add`, and that the read returns a sum, "
         "not a count";
}

// The counter may be a stock, which each request reduces.
std::string explain_by_subtraction(const InvalidRun& run) {
  if (run.record().plan.workload != "counter") return "";
  std::vector<Operation> operations = run.copy_of_operations();
  for (Operation& read : operations) {
    if (read.f == "read" && read.output.is_integer() && read.output.as_integer() != INT64_MIN)
      read.output = -read.output.as_integer();
  }
  return run.recheck(operations) == Validity::valid
             ? "there is no anomaly if every `add` subtracts its amount; have `client.add` "
               "increase the count"
             : "";
}

// In SQL, adding a missing amount gives NULL. In JavaScript it gives NaN, whose JSON is null.
std::string explain_by_null_count(const InvalidRun& run) {
  if (run.record().plan.workload != "counter" || !run.responses().contains("read") ||
      !run.responses().contains("add")) {
    return "";
  }
  const std::string field = run.client().text("read_answer", run.client().text("answer", ""));
  const Operation& first_add = run.operation_of(run.responses().at("add").front());
  bool had_count = false, is_null = false;
  for (const SuccessResponse& read : run.responses().at("read")) {
    if (!run.precedes_faults(read)) continue;
    const auto count = read.fields.find(field);
    is_null = count != read.fields.end() ? count->second.is_nil()
                                         : strings::trim(read.text).ends_with("null");
    if (!is_null && run.operation_of(read).invoked_at > first_add.completed_at) return "";
    had_count = had_count || !is_null;
  }
  if (!had_count || !is_null) return "";
  return "the count became null with the first `add`, as it does if the server finds no amount; "
         "check the name of the field or parameter that holds {delta} in `client.add`";
}

std::string explain_by_null_balances(const InvalidRun& run) {
  if (run.record().plan.workload != "bank" || !run.responses().contains("read") ||
      !run.responses().contains("transfer")) {
    return "";
  }
  std::map<std::string, Value> first_balances;
  bool has_null = false;
  for (const SuccessResponse& read : run.responses().at("read")) {
    for (const auto& [account, balance] : run.operation_of(read).output.as_map()) {
      if (balance.is_nil() || balance == Value("NaN")) {
        has_null = has_null || run.precedes_faults(read);
      } else if (first_balances.try_emplace(account, balance).first->second != balance) {
        return "";
      }
    }
  }
  if (!has_null) return "";
  return "balances became null or NaN, and never another number, as they do if the server finds no "
         "amount; check the name of the field or parameter that holds {amount} in "
         "`client.transfer`";
}

// An API may take cents and show dollars. Its balances then have fractions, but a constant total.
std::string explain_by_fractions(const InvalidRun& run) {
  if (run.record().plan.workload != "bank" || !run.responses().contains("read")) return "";
  constexpr double rounding_error = 1e-4;
  std::optional<double> first_total;
  bool has_fraction = false;
  for (const SuccessResponse& read : run.responses().at("read")) {
    double total = 0;
    for (const auto& [account, balance] : run.operation_of(read).output.as_map()) {
      std::string text = balance.to_string();
      std::erase_if(text, [](char c) { return c == '"' || c == '$' || c == ','; });
      const double amount = std::strtod(text.c_str(), nullptr);
      has_fraction = has_fraction || std::abs(amount - std::round(amount)) > rounding_error;
      total += amount;
    }
    if (!first_total) first_total = total;
    if (std::abs(total - *first_total) > rounding_error) return "";
  }
  if (!has_fraction) return "";
  return "the total is constant, but the balances have fractions, although all amounts are whole; "
         "use one unit for both, as with {amount}00 for an API that takes cents";
}

// JavaScript appends an amount that is a string to the count, which gains a digit with each add.
std::string explain_by_quoted_amount(const InvalidRun& run) {
  if (run.record().plan.workload != "counter" ||
      !strings::contains(run.client().text("add", ""), "\"{delta}\"")) {
    return "";
  }
  constexpr std::int64_t min_factor = 1000;
  std::int64_t sum = 0, highest_count = 0;
  for (const Operation& one : run.copy_of_operations()) {
    if (one.f == "add" && one.input.is_integer()) sum += std::abs(one.input.as_integer());
    if (one.f == "read" && one.output.is_integer()) {
      highest_count = std::max(highest_count, one.output.as_integer());
    }
  }
  if (highest_count / min_factor <= sum) return "";
  return "the amounts seem to be appended to the count as text; remove the quotes around {delta} "
         "in `client.add`";
}

// Servers ignore a filter that they do not know, and return the rows of any key.
std::string explain_by_ignored_filter(const InvalidRun& run) {
  const std::string request = run.client().text("read", "");
  const std::string answer = run.client().text("read_answer", run.client().text("answer", ""));
  if (!run.responses().contains("read") || !strings::contains(request, "={key}") ||
      strings::contains_any(request, {"?key={key}", "&key={key}"})) {
    return "";
  }
  const std::string path = answer.substr(0, answer.rfind('.') + 1) + "key";
  const std::vector<SuccessResponse>& reads = run.responses().at("read");
  const auto has_other_key = [&](const SuccessResponse& read) {
    const auto field = read.fields.find(path);
    return field != read.fields.end() && field->second.is_integer() &&
           field->second != run.operation_of(read).key;
  };
  if (2 * std::ranges::count_if(reads, has_other_key) <= std::ssize(reads)) return "";
  return fmt::format(
      "most reads returned the row of another key, as in `{}`; check the filter in `client.read`",
      shown(std::ranges::find_if(reads, has_other_key)->text));
}

std::string explain_by_batches(const InvalidRun& run) {
  const std::string answer = run.client().text("dequeue_answer", run.client().text("answer", ""));
  const std::size_t first_item = ("." + answer + ".").find(".0.");
  if (!run.responses().contains("dequeue") || first_item == std::string::npos) return "";
  const std::string name = '"' + answer.substr(answer.rfind('.') + 1) + '"';
  for (const SuccessResponse& response : run.responses().at("dequeue")) {
    // The transcript may have only a part of a long batch.
    if (!response.fields.contains(answer.substr(0, first_item) + "1") &&
        response.text.find(name) == response.text.rfind(name)) {
      continue;
    }
    return fmt::format(
        "a `dequeue` returned several items, but `{}` takes only the first; ask for one item at a "
        "time. The response was `{}`",
        shown(answer), shown(response.text));
  }
  return "";
}

namespace {

// Counts the reads after healing that are shorter than the one before. Returns 0 if any of them
// lacks a row that is certainly younger than one that it still has. Retries, copies and background
// work leave a row's age uncertain.
int reads_that_lost_oldest_rows(const InvalidRun& run) {
  std::map<Value, Time> first_sent, last_sent;
  std::map<std::string, std::map<Value, Time>> listed_since;  // by node
  std::map<std::string, Time> last_read;
  std::set<std::pair<std::string, Value>> left;  // after healing, by node
  int count = 0;
  for (const Operation& one : run.copy_of_operations()) {
    const Time ended = one.complete_time.value_or(one.invoke_time);
    if (one.f == "add" && one.outcome != Outcome::fail) {
      first_sent.try_emplace(one.input, one.invoke_time);
      last_sent[one.input] = ended;
    }
    if (one.f != "read" || !one.output.is_list()) continue;
    std::map<Value, Time>& rows = listed_since[one.node];
    std::map<Value, Time> gone = std::exchange(rows, {});
    const std::size_t length_before = gone.size();
    Time oldest = Time::max();
    for (const Value& row : one.output.as_list()) {
      if (!first_sent.contains(row) || rows.contains(row)) continue;
      // Unless it was sent again, it is on only some replicas behind a load balancer.
      if (left.contains({one.node, row}) && last_sent[row] < run.record().healed) return 0;
      const auto earlier = gone.extract(row);
      rows[row] = earlier.empty() ? ended : earlier.mapped();
      oldest = std::min(oldest, std::max(rows[row], last_sent[row]));
    }
    const bool follows_healing = std::exchange(last_read[one.node], ended) >= run.record().healed;
    if (!follows_healing || rows.size() >= length_before) continue;
    if (std::ranges::any_of(gone, [&](const auto& row) { return first_sent[row.first] > oldest; }))
      return 0;
    for (const auto& [row, since] : gone) left.emplace(one.node, row);
    ++count;
  }
  return count;
}

}  // namespace

// The list has only the rows of the last so many seconds. A fault loses rows at one time, but these
// keep leaving after healing, the oldest first.
std::string explain_by_time_window(const InvalidRun& run) {
  constexpr int min_shrinking_reads = 3;
  const auto& responses = run.responses();
  if (!responses.contains("add") || !responses.contains("read") || !run.record().healed) return "";
  for (const SuccessResponse& response : responses.at("read")) {
    const Value& rows = run.operation_of(response).output;
    const bool has_duplicates =
        rows.is_list() &&
        std::set(rows.as_list().begin(), rows.as_list().end()).size() < rows.as_list().size();
    if (has_duplicates && run.record().plan.workload != "delivery") return "";
  }
  const std::string query = strings::lower_case(run.client().text("read", ""));
  const std::size_t filter = std::min(query.find("where"), query.size());
  if (run.record().plan.workload != "counter" &&
      strings::contains_any(query.substr(filter),
                            {"interval ", "interval(", "now() -", "now()-"})) {
    return "`client.read` selects rows by their age, so the missing ones may still be there; have "
           "it return all rows";
  }
  if (reads_that_lost_oldest_rows(run) < min_shrinking_reads) return "";
  return "rows kept leaving the list after healing, the oldest first, so either it shows only "
         "recent ones or they expire; have `client.read` return all rows, or keep them for longer";
}

// The order of the rows does not matter for the total.
std::string explain_by_unordered_rows(const InvalidRun& run) {
  const std::string query = strings::lower_case(run.client().text("read", ""));
  if (run.record().plan.workload != "bank" || run.is_violated("bank") ||
      !strings::contains(query, "select ") ||
      strings::contains_any(query, {"order by", "object"})) {
    return "";
  }
  return "`client.read` has no ORDER BY, so the balances may belong to other accounts";
}

std::string explain_by_misdirected_releases(const InvalidRun& run) {
  constexpr int min_refusals = 10;
  if (run.record().plan.workload != "lock") return "";
  struct Lock {
    std::optional<Value> holder;  // until its first release
    std::string rejection;        // of that release
    int refusals = 0;             // of acquires since then
  };
  std::map<std::optional<Value>, Lock> locks;
  int accepted = 0, stuck = 0;
  std::string example;
  for (const Operation& one : run.copy_of_operations()) {
    Lock& lock = locks[one.key];
    const std::string error = one.error.value_or("");
    if (one.f == "acquire" && one.outcome != Outcome::fail) {
      lock = {};
      if (one.outcome == Outcome::ok) lock.holder = one.input;
    } else if (one.f == "release" && lock.holder == one.input) {
      lock.holder.reset();
      if (one.outcome == Outcome::ok) ++accepted;
      if (denies_ownership(error)) lock.rejection = error;
    } else if (one.f == "acquire" && !lock.rejection.empty() && is_lock_refusal(error) &&
               ++lock.refusals == min_refusals) {
      ++stuck;
      example = lock.rejection;
    }
  }
  if (stuck < 2 || stuck < accepted) return "";
  return fmt::format(
      "{} times, a lock stayed taken after its holder's release was rejected ({}); check {{key}} "
      "and {{owner}} in `client.release`",
      stuck, shown(example));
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

std::string explain_by_default_amount(const InvalidRun& run) {
  if (run.record().plan.workload != "bank" || run.is_violated("bank")) return "";
  std::vector<Operation> operations = run.copy_of_operations();
  for (Operation& one : operations) {
    if (one.f != "transfer") continue;
    // With many unknown outcomes, a bank that loses transfers could fit this reading too.
    if (one.outcome == Outcome::info) return "";
    one.input = Value::map({{"amount", 1},
                            {"from", one.input.field_or_nil("from")},
                            {"to", one.input.field_or_nil("to")}});
    if (one.outcome == Outcome::ok) one.output = one.input;
  }
  return run.recheck(operations) == Validity::valid && !run.shows_no_update()
             ? "there is no anomaly if every `transfer` moves 1, whatever its amount; check the "
               "name of the field or parameter that holds {amount} in `client.transfer`"
             : "";
}

std::string explain_by_default_account(const InvalidRun& run) {
  if (run.record().plan.workload != "bank") return "";
  for (const auto& [side, other] : {std::pair("from", "to"), std::pair("to", "from")}) {
    std::vector<Operation> operations = run.copy_of_operations();
    for (Operation& operation : operations) {
      if (operation.f != "transfer") continue;
      const Value& sent = operation.input;
      operation.input = Value::map(
          {{"amount", sent.field_or_nil("amount")}, {side, 0}, {other, sent.field_or_nil(other)}});
    }
    if (run.recheck(operations) != Validity::valid) continue;
    return fmt::format(
        "the bank is correct if each transfer goes {0} account 0; check the name of the field that "
        "holds `{{{0}}}` in `client.transfer`",
        side);
  }
  return "";
}

std::string explain_by_oldest_version(const InvalidRun& run) {
  const std::string answer = run.client().text("read_answer", run.client().text("answer", ""));
  const std::size_t index = ("." + answer + ".").rfind(".0.");
  if (index == std::string::npos || !run.responses().contains("read")) return "";
  const std::string second_item = answer.substr(0, index) + "1";
  std::map<Value, Value> values;  // by key
  const SuccessResponse* example = nullptr;
  for (const SuccessResponse& response : run.responses().at("read")) {
    const Operation& read = run.operation_of(response);
    if (!read.key || read.output.is_nil()) continue;
    if (values.try_emplace(*read.key, read.output).first->second != read.output) return "";
    if (example == nullptr && response.fields.contains(second_item)) example = &response;
  }
  if (example == nullptr) return "";
  return fmt::format(
      "`client.answer` takes the first of several items, which never changes, as in `{}`; have "
      "`client.read` return the newest one first",
      shown(example->text));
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
