#include "checkers/history/imports/etcd_report.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "checkers/history/shown_text.hpp"

namespace faultrig {
namespace {

// Go writes every field, and one that was not set has the zero of its type.
bool is_go_zero(const Value& value) {
  if (value.is_map()) {
    return std::ranges::all_of(value.as_map(),
                               [](const auto& one) { return is_go_zero(one.second); });
  }
  if (value.is_list()) return value.as_list().empty();
  if (value.is_string()) return value.as_string().empty();
  return value.is_nil() || value == Value(0) || value == Value(false);
}

void copy_if_set(const Value& from, std::string_view name, const char* as, Value::Map& to) {
  if (const Value& value = from.field_or_nil(name); !is_go_zero(value)) to.emplace_back(as, value);
}

// Reports keep only the 32-bit FNV-1a hash of long values, but not inside transactions.
Value etcd_value(const Value& value_or_hash) {
  constexpr std::size_t min_hashed = 20;
  std::int64_t hash = value_or_hash.integer_or("Hash", 0);
  std::string text = value_or_hash.string_or("Value", "");
  if (hash == 0 && text.size() < min_hashed) return Value(std::move(text));
  if (hash == 0) {
    std::uint32_t fnv = 2166136261U;
    for (const char c : text) fnv = (fnv ^ static_cast<unsigned char>(c)) * 16777619U;
    hash = fnv;
  }
  return Value::map({{"hash", hash}});
}

Value::Map etcd_stored_value(const Value& stored) {
  Value::Map fields = {{"revision", stored.field_or_nil("ModRevision")},
                       {"value", etcd_value(stored.field_or_nil("Value"))}};
  copy_if_set(stored, "Version", "version", fields);
  return fields;
}

Value::Map etcd_range_result(const Value& result) {
  Value::List found;
  for (const Value& stored : result.list_or_empty("KVs")) {
    Value::Map fields = etcd_stored_value(stored);
    fields.emplace_back("key", stored.string_or("Key", ""));
    found.emplace_back(std::move(fields));
  }
  Value::Map fields = {{"kvs", Value(std::move(found))}};
  if (const Value* count = result.find("Count")) fields.emplace_back("count", *count);
  return fields;
}

// The first key after all keys with this prefix; empty if there is none.
std::string end_of_prefix(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (!prefix.empty()) {
    prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  }
  return prefix;
}

class EtcdTranslator {
 public:
  EtcdTranslator(std::int64_t line, SkippedInput& skipped) : line_(line), skipped_(skipped) {}

  Operation request(const Value& input, const Value& output) {
    expect_only(input,
                {"Type", "Range", "Txn", "LeaseGrant", "LeaseRevoke", "Defragment", "Compact"});
    const std::string type = input.string_or("Type", "");
    const std::string refusal = output.string_or("ClientError", "");
    Value::Map result;
    if (type == "range") {
      set("range", range(input.field_or_nil("Range")));
      result = etcd_range_result(output.field_or_nil("Range"));
    } else if (type == "txn") {
      result = transaction(input.field_or_nil("Txn"), output.field_or_nil("Txn"));
    } else if (type == "leaseGrant" || type == "leaseRevoke") {
      const bool grants = type == "leaseGrant";
      const Value& lease = input.field_or_nil(grants ? "LeaseGrant" : "LeaseRevoke");
      set(grants ? "grant" : "revoke", Value::map({{"lease", lease.field_or_nil("LeaseID")}}));
    } else if (type == "compact") {
      set("compact",
          Value::map({{"revision", input.field_or_nil("Compact").field_or_nil("Revision")}}));
    } else {
      set("defragment", {});
      if (type != "defragment") skip("requests of type " + shown(type, 40), true);
    }
    const bool is_compacted = refusal.find("compacted") != refusal.npos;
    const bool is_refusal_known =
        type == "compact" && (is_compacted || refusal.find("future") != refusal.npos);
    if (is_refusal_known) result.emplace_back("error", is_compacted ? "compacted" : "future");
    if (type != "compact" && operation_.f != "defragment") {
      result.emplace_back("revision", output.field_or_nil("Revision"));
    }
    const bool is_partial = !is_go_zero(output.field_or_nil("Persisted")) ||
                            !is_go_zero(output.field_or_nil("PartialResponse"));
    if (is_partial) skip("partial responses", false);
    if (!refusal.empty() && !is_refusal_known) skip("refusals of requests", false);
    if (const std::string error = output.string_or("Error", refusal); !error.empty()) {
      operation_.error = error;
    }
    const bool is_answered = output.is_map() && output.string_or("Error", "").empty() &&
                             !is_partial && !is_skipped_ && (refusal.empty() || is_refusal_known);
    operation_.outcome = is_answered               ? Outcome::ok
                         : operation_.f == "range" ? Outcome::fail
                                                   : Outcome::info;
    if (is_answered) operation_.output = Value(std::move(result));
    return std::move(operation_);
  }

  Operation watch(const Value& record) {
    const Value& request = record.field_or_nil("Request");
    operation_.f = "watch";
    expect_only(request, {"Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV"});
    const std::string key = request.string_or("Key", "");
    Value::Map input = {{"key", key}};
    if (request.field_or_nil("WithPrefix") == Value(true)) {
      input.emplace_back("end", end_of_prefix(key));
    }
    copy_if_set(request, "Revision", "revision", input);
    operation_.input = Value(std::move(input));
    const Value::List& responses = record.list_or_empty("Responses");
    // Old reports lack IsCreate, and new ones leave it out where it is false.
    const bool has_creations = std::ranges::any_of(responses, [](const Value& response) {
      return std::ranges::any_of(response.list_or_empty("Events"), [](const Value& event) {
        return event.find("IsCreate") != nullptr;
      });
    });
    Value::List translated;
    for (const Value& response : responses) {
      operation_.invoke_time =
          std::max(operation_.invoke_time, Time(response.integer_or("Time", 0)));
      Value::List events;
      for (const Value& event : response.list_or_empty("Events")) {
        events.push_back(watch_event(event, has_creations));
      }
      Value::Map fields;
      if (!events.empty()) fields.emplace_back("events", Value(std::move(events)));
      if (response.field_or_nil("IsProgressNotify") == Value(true)) {
        copy_if_set(response, "Revision", "progress", fields);
      }
      if (!fields.empty()) translated.emplace_back(std::move(fields));
    }
    operation_.outcome = is_skipped_ ? Outcome::fail : Outcome::ok;
    operation_.output = Value(std::move(translated));
    return std::move(operation_);
  }

 private:
  void set(std::string f, Value input) {
    operation_.f = std::move(f);
    operation_.input = std::move(input);
  }

  void skip(const std::string& what, bool may_write) {
    using Risk = SkippedInput::Risk;
    skipped_.add(what, line_, may_write ? Risk::explains_anomaly : Risk::hides_anomaly);
  }

  // An unknown option may change what the request does, so its response is not compared.
  void expect_only(const Value& map, std::initializer_list<std::string_view> names,
                   bool is_read = false) {
    if (!map.is_map()) return;
    for (const auto& [name, value] : map.as_map()) {
      if (std::ranges::find(names, name) != names.end() || is_go_zero(value)) continue;
      skip("requests with the option " + shown(name, 40), !is_read && operation_.f != "watch");
      is_skipped_ = true;
    }
  }

  Value range(const Value& options) {
    expect_only(options, {"Start", "End", "Limit", "KeysOnly", "Revision"}, true);
    Value::Map fields = {{"key", options.string_or("Start", "")}};
    if (const std::string end = options.string_or("End", ""); !end.empty()) {
      fields.emplace_back("end", end == std::string(1, '\0') ? "" : end);
    }
    copy_if_set(options, "Limit", "limit", fields);
    copy_if_set(options, "KeysOnly", "keys_only", fields);
    copy_if_set(options, "Revision", "revision", fields);
    return Value(std::move(fields));
  }

  Value step(const Value& step) {
    expect_only(step, {"Type", "Range", "Put", "Delete"});
    const std::string type = step.string_or("Type", "");
    if (type.starts_with("range")) {
      return Value::map({{"range", range(step.field_or_nil("Range"))}});
    }
    if (type.starts_with("delete")) {
      const Value& options = step.field_or_nil("Delete");
      expect_only(options, {"Key"});
      return Value::map({{"delete", Value::map({{"key", options.string_or("Key", "")}})}});
    }
    if (!type.starts_with("put")) {
      skip("steps of type " + shown(type, 40), true);
      is_skipped_ = true;
    }
    const Value& options = step.field_or_nil("Put");
    expect_only(options, {"Key", "Value", "LeaseID"});
    Value::Map fields = {{"key", options.string_or("Key", "")},
                         {"value", etcd_value(options.field_or_nil("Value"))}};
    copy_if_set(options, "LeaseID", "lease", fields);
    return Value::map({{"put", Value(std::move(fields))}});
  }

  static Value::Map step_result(const Value& step, const Value& result) {
    if (step.find("range") != nullptr) return etcd_range_result(result);
    if (step.find("put") != nullptr) return {};
    return {{"deleted", result.integer_or("Deleted", 0)}};
  }

  // Returns the result. A single write without a condition becomes a plain put or delete.
  Value::Map transaction(const Value& request, const Value& response) {
    expect_only(request, {"Conditions", "OperationsOnSuccess", "OperationsOnFailure"});
    Value::List conditions, on_success, on_failure, results;
    for (const Value& condition : request.list_or_empty("Conditions")) {
      expect_only(condition, {"Key", "ExpectedRevision", "ExpectedVersion"});
      const std::int64_t version = condition.integer_or("ExpectedVersion", 0);
      conditions.push_back(Value::map(
          {{"key", condition.string_or("Key", "")},
           version > 0 ? Value::Field("version", version)
                       : Value::Field("revision", condition.integer_or("ExpectedRevision", 0))}));
    }
    for (const Value& one : request.list_or_empty("OperationsOnSuccess")) {
      on_success.push_back(step(one));
    }
    for (const Value& one : request.list_or_empty("OperationsOnFailure")) {
      on_failure.push_back(step(one));
    }
    const bool succeeded = response.field_or_nil("Failure") != Value(true);
    const Value::List& steps = succeeded ? on_success : on_failure;
    for (const Value& result : response.list_or_empty("Results")) {
      const std::size_t i = results.size();
      results.emplace_back(i < steps.size() ? step_result(steps[i], result) : Value::Map());
    }
    if (conditions.empty() && succeeded && steps.size() == 1 && results.size() <= 1 &&
        steps[0].find("range") == nullptr) {
      set(steps[0].as_map()[0].first, steps[0].as_map()[0].second);
      return results.empty() ? Value::Map() : results[0].as_map();
    }
    Value::Map input = {{"then", Value(std::move(on_success))}};
    if (!conditions.empty()) input.emplace_back("if", Value(std::move(conditions)));
    if (!on_failure.empty()) input.emplace_back("else", Value(std::move(on_failure)));
    set("txn", Value(std::move(input)));
    return {{"succeeded", succeeded}, {"results", Value(std::move(results))}};
  }

  static Value watch_event(const Value& event, bool has_creations) {
    Value::Map fields = {{"key", event.string_or("Key", "")},
                         {"revision", event.field_or_nil("Revision")}};
    if (!event.string_or("Type", "").starts_with("delete")) {
      fields.emplace_back("value", etcd_value(event.field_or_nil("Value")));
      if (has_creations) {
        fields.emplace_back("created", event.field_or_nil("IsCreate") == Value(true));
      }
    }
    if (const Value& previous = event.field_or_nil("PrevValue"); !is_go_zero(previous)) {
      fields.emplace_back("previous", Value(etcd_stored_value(previous)));
    }
    return Value(std::move(fields));
  }

  std::int64_t line_;
  SkippedInput& skipped_;
  Operation operation_;
  bool is_skipped_ = false;
};

}  // namespace

Operation translate_etcd_request(const Value& input, const Value& output, std::int64_t line,
                                 SkippedInput& skipped) {
  return EtcdTranslator(line, skipped).request(input, output);
}

Operation translate_etcd_watch(const Value& record, std::int64_t line, SkippedInput& skipped) {
  return EtcdTranslator(line, skipped).watch(record);
}

bool is_etcd_watch(const Value& record) {
  const Value& request = record.field_or_nil("Request");
  return request.find("WithPrefix") != nullptr ||
         (request.is_map() && record.find("Responses") != nullptr);
}

}  // namespace faultrig
