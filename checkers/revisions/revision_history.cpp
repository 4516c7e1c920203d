#include "checkers/revisions/revision_history.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace faultrig::revisions {
namespace {

// Leaves room for arithmetic on revisions.
constexpr Revision max_revision = std::numeric_limits<Revision>::max() / 2;

class RevisionCompiler {
 public:
  explicit RevisionCompiler(const History& history) {
    for (const Operation& operation : history.operations()) {
      collect_keys(operation.input);
      collect_keys(operation.output);
      if (operation.f == "grant") ++grants_[operation.input.integer_or("lease", 0)];
    }
    for (const auto& [key, id] : key_ids_) compiled_.keys.emplace_back(key);
    std::ranges::sort(compiled_.keys);
    for (KeyId id = 0; id < compiled_.keys.size(); ++id) key_ids_.at(compiled_.keys[id]) = id;
    for (const Operation& operation : history.operations()) {
      operation_ = &operation;
      if (operation.outcome != Outcome::fail) add(operation);
    }
  }

  RevisionHistory take() && { return std::move(compiled_); }

 private:
  void collect_keys(const Value& value) {
    if (value.is_list()) {
      for (const Value& item : value.as_list()) collect_keys(item);
    } else if (value.is_map()) {
      for (const auto& [name, field] : value.as_map()) {
        if (name == "key" && field.is_string()) {
          key_ids_.try_emplace(field.as_string());
        } else if (name != "value") {
          collect_keys(field);
        }
      }
    }
  }

  [[noreturn]] void refuse(std::string_view needs, const Value& value) const {
    refuse_value(*operation_, needs, value);
  }

  std::int64_t number(const Value& map, std::string_view name) const {
    const Value* field = map.find(name);
    if (field == nullptr || field->is_nil()) return 0;
    if (!field->is_integer() || field->as_integer() < 0 || field->as_integer() > max_revision) {
      refuse("has a non-negative integer as " + std::string(name), *field);
    }
    return field->as_integer();
  }

  Revision revision_in(const Value& map) const {
    const Revision revision = number(map, "revision");
    if (revision == 0) refuse("returns a revision of at least 1", map);
    return revision;
  }

  const Value::List& list(const Value& map, std::string_view name) const {
    static const Value::List empty;
    const Value* field = map.find(name);
    if (field == nullptr || field->is_nil()) return empty;
    if (!field->is_list()) refuse("has a list as " + std::string(name), *field);
    return field->as_list();
  }

  KeyId key_in(const Value& map) const {
    const Value* key = map.find("key");
    if (key == nullptr || !key->is_string()) refuse("has a string as key", map);
    return key_ids_.at(key->as_string());
  }

  KeyRange range_in(const Value& map) const {
    const KeyId begin = key_in(map);
    const Value* end = map.find("end");
    if (end == nullptr) return {begin, begin + 1};
    if (!end->is_string()) refuse("has a string as end", *end);
    const auto& keys = compiled_.keys;
    const auto after =
        end->as_string().empty() ? keys.end() : std::ranges::lower_bound(keys, end->as_string());
    return {begin, std::max(begin, static_cast<KeyId>(after - keys.begin()))};
  }

  std::optional<ValueId> value_in(const Value& map) {
    const Value* value = map.find("value");
    if (value == nullptr) return std::nullopt;
    return compiled_.values.number_of(*value);
  }

  KeyValue key_value(KeyId key, const Value& map) {
    return {key, value_in(map), revision_in(map), number(map, "version")};
  }

  // `result` is nullptr if the step did not run, or may not have.
  Step step(std::string_view kind, const Value& argument, const Value* result) {
    Step step;
    const KeyId key = key_in(argument);
    step.keys = {key, key + 1};
    if (kind == "put") {
      step.kind = Step::Kind::put;
      const auto value = value_in(argument);
      if (!value) refuse("takes a key and a value", argument);
      step.value = *value;
      step.lease = argument.integer_or("lease", 0);
    } else if (kind == "delete") {
      step.kind = Step::Kind::remove;
      if (argument.find("end") != nullptr) refuse("deletes one key", argument);
      if (result != nullptr) step.count = number(*result, "deleted");
    } else if (kind == "range") {
      step.keys = range_in(argument);
      step.limit = number(argument, "limit");
      if (result == nullptr) return step;
      if (result->find("count") != nullptr) step.count = number(*result, "count");
      const Value* keys_only = argument.find("keys_only");
      for (const Value& found : list(*result, "kvs")) {
        step.found.push_back(key_value(key_in(found), found));
        if (keys_only != nullptr && *keys_only == Value(true)) step.found.back().value.reset();
      }
    } else {
      refuse("has put, delete and range as steps", Value(kind));
    }
    return step;
  }

  std::vector<Step> branch(const Value::List& steps, const Value::List* results) {
    if (results != nullptr && results->size() != steps.size()) {
      refuse("returns one result for each step", Value(*results));
    }
    std::vector<Step> compiled;
    for (const Value& one : steps) {
      if (!one.is_map() || one.as_map().size() != 1) refuse("has steps like {\"put\": ...}", one);
      const auto& [kind, argument] = one.as_map().front();
      const Value* result = results == nullptr ? nullptr : &(*results)[compiled.size()];
      compiled.push_back(step(kind, argument, result));
    }
    return compiled;
  }

  void add_transaction(const Operation& operation, Request& request) {
    for (const Value& condition : list(operation.input, "if")) {
      const bool is_on_version = condition.find("version") != nullptr;
      if (!is_on_version && condition.find("revision") == nullptr) {
        refuse("has conditions on a revision or a version", condition);
      }
      request.conditions.push_back({key_in(condition), is_on_version,
                                    number(condition, is_on_version ? "version" : "revision")});
    }
    const Value* succeeded = operation.output.find("succeeded");
    request.succeeded = succeeded == nullptr || *succeeded != Value(false);
    const Value::List* results =
        operation.outcome == Outcome::ok ? &list(operation.output, "results") : nullptr;
    request.on_success =
        branch(list(operation.input, "then"), request.succeeded ? results : nullptr);
    request.on_failure =
        branch(list(operation.input, "else"), request.succeeded ? nullptr : results);
  }

  void add_request(const Operation& operation) {
    const bool is_ok = operation.outcome == Outcome::ok;
    Request request;
    request.operation = &operation;
    if (is_ok) request.revision = revision_in(operation.output);
    if (operation.f == "txn") {
      add_transaction(operation, request);
    } else if (operation.f == "revoke") {
      request.revoked_lease = operation.input.integer_or("lease", 0);
      request.is_revocation_final = grants_[request.revoked_lease] <= 1;
    } else if (operation.f != "grant") {
      request.on_success.push_back(
          step(operation.f, operation.input, is_ok ? &operation.output : nullptr));
      if (operation.f == "range") request.read_at = number(operation.input, "revision");
    }
    const auto writes = [&](const Step& one) {
      return one.kind == Step::Kind::put ||
             (one.kind == Step::Kind::remove && (!is_ok || one.count > 0));
    };
    if (is_ok) {
      request.is_write =
          std::ranges::any_of(request.succeeded ? request.on_success : request.on_failure, writes);
    } else if (request.revoked_lease == 0 && std::ranges::none_of(request.on_success, writes) &&
               std::ranges::none_of(request.on_failure, writes)) {
      return;
    }
    compiled_.requests.push_back(std::move(request));
  }

  WatchEvent event(const Value& map, std::size_t response) {
    WatchEvent event{key_in(map), revision_in(map), value_in(map), {}, {}, response};
    if (const Value* created = map.find("created")) event.is_create = *created == Value(true);
    if (const Value* previous = map.find("previous")) {
      event.previous = key_value(event.key, *previous);
    }
    return event;
  }

  void add_watch(const Operation& operation) {
    if (operation.outcome != Outcome::ok) return;
    if (!operation.output.is_list()) refuse("returns a list of responses", operation.output);
    Watch watch{&operation, range_in(operation.input), {}, {}, number(operation.input, "revision")};
    std::size_t index = 0;
    for (const Value& response : operation.output.as_list()) {
      for (const Value& one : list(response, "events")) {
        watch.events.push_back(event(one, index));
        if (watch.first == 0) watch.first = watch.events.back().revision;
        watch.last = std::max(watch.last, watch.events.back().revision);
      }
      if (const Revision progress = number(response, "progress"); progress > 0) {
        watch.progress.push_back({progress, watch.events.size()});
        if (watch.first == 0) watch.first = progress + 1;
        watch.last = std::max(watch.last, progress);
      }
      ++index;
    }
    compiled_.watches.push_back(std::move(watch));
  }

  void add_compaction(const Operation& operation) {
    using Result = Compaction::Result;
    const std::string error = operation.output.string_or("error", "");
    if (!error.empty() && error != "compacted" && error != "future") {
      refuse("fails with \"compacted\" or \"future\"", operation.output);
    }
    const Result result = operation.outcome != Outcome::ok ? Result::unknown
                          : error.empty()                  ? Result::done
                          : error == "future"              ? Result::future
                                                           : Result::already_compacted;
    compiled_.compactions.push_back({&operation, number(operation.input, "revision"), result});
  }

  void add(const Operation& operation) {
    const std::string& f = operation.f;
    if (f == "watch") return add_watch(operation);
    if (f == "compact") return add_compaction(operation);
    if (f == "put" || f == "delete" || f == "range" || f == "txn" || f == "grant" ||
        f == "revoke") {
      if (!operation.input.is_map()) refuse("takes a map", operation.input);
      return add_request(operation);
    }
    if (f == "defragment") return;  // it neither changes nor returns anything
    refuse_operation(operation, "revisioned store",
                     "put, delete, range, txn, watch, compact, grant and revoke");
  }

  RevisionHistory compiled_;
  std::unordered_map<std::string_view, KeyId> key_ids_;
  std::map<std::int64_t, int> grants_;  // by lease
  const Operation* operation_ = nullptr;
};

}  // namespace

RevisionHistory compile_revisions(const History& history) {
  return RevisionCompiler(history).take();
}

std::string key_name(const RevisionHistory& history, KeyId key) {
  return "key " + Value(history.keys[key]).to_string();
}

Operation watch_around(const Watch& watch, Revision revision) {
  Operation copy = *watch.operation;
  const Value::List& responses = watch.operation->output.as_list();
  const auto next = std::ranges::find_if(
      watch.events, [&](const WatchEvent& event) { return event.revision >= revision; });
  const std::size_t end = next == watch.events.end() ? responses.size() : next->response + 1;
  Value::List kept;
  for (std::size_t i = end - std::min<std::size_t>(end, 2); i < end; ++i) {
    kept.push_back(responses[i]);
  }
  copy.output = Value(std::move(kept));
  return copy;
}

}  // namespace faultrig::revisions
