#include "live/clients/etcd_revisions.hpp"

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/archives.hpp"
#include "live/clients/conversation.hpp"

namespace faultrig::live {
namespace {

const Value::List& gateway_list(const Value& map, std::string_view name) {
  static const Value::List empty;
  const Value& list = field(map, name);
  return list.is_list() ? list.as_list() : empty;
}

std::int64_t gateway_integer(const Value& map, std::string_view name) {
  const auto number = whole<std::int64_t>(map.string_or(name, "0"));
  if (!number) throw StrangeAnswer("expected an integer as " + std::string(name));
  return *number;
}

std::string gateway_bytes(const Value& map, std::string_view name) {
  auto bytes = from_base64(map.string_or(name, ""));
  if (!bytes) throw StrangeAnswer("expected base64 as " + std::string(name));
  return std::move(*bytes);
}

}  // namespace

Value::Map EtcdRevisions::arguments(std::string_view kind, const Value& input) const {
  Value::Map fields = {{"key", to_base64(prefix_ + input.string_or("key", ""))}};
  if (const Value* end = input.find("end")) {
    fields.emplace_back("range_end", to_base64(prefix_ + end->as_string()));
  }
  if (kind == "put") fields.emplace_back("value", to_base64(field(input, "value").to_string()));
  if (kind == "range") {
    fields.insert(fields.end(), {{"limit", input.integer_or("limit", 0)},
                                 {"revision", input.integer_or("revision", 0)},
                                 {"serializable", is_serializable_}});
  }
  if (kind == "watch") {
    fields.insert(fields.end(),
                  {{"start_revision", input.integer_or("revision", 0)}, {"prev_kv", true}});
  }
  return fields;
}

Value EtcdRevisions::branch(const Value& steps) const {
  Value::List requests;
  for (const Value& step : steps.as_list()) {
    const auto& [kind, input] = step.as_map().at(0);
    const char* name = kind == "put"     ? "requestPut"
                       : kind == "range" ? "requestRange"
                                         : "requestDeleteRange";
    requests.push_back(Value::map({{name, Value(arguments(kind, input))}}));
  }
  return Value(std::move(requests));
}

std::pair<std::string, Value> EtcdRevisions::request(const Value& body) const {
  const std::string kind = body.string_or("type", "").substr(3);
  if (kind == "compact") {
    return {"/v3/kv/compaction", Value::map({{"revision", field(body, "revision")}})};
  }
  if (kind == "watch") {
    return {"/v3/watch", Value::map({{"create_request", Value(arguments(kind, body))}})};
  }
  if (kind != "txn") {
    return {"/v3/kv/" + (kind == "delete" ? "deleterange" : kind), Value(arguments(kind, body))};
  }
  Value::List comparisons;
  for (const Value& condition : gateway_list(body, "if")) {
    Value::Map fields = arguments("if", condition);
    fields.insert(
        fields.end(),
        {{"target", "MOD"}, {"result", "EQUAL"}, {"mod_revision", field(condition, "revision")}});
    comparisons.emplace_back(std::move(fields));
  }
  return {"/v3/kv/txn", Value::map({{"compare", Value(std::move(comparisons))},
                                    {"success", branch(field(body, "then"))},
                                    {"failure", branch(field(body, "else"))}})};
}

Value::Map EtcdRevisions::key_value(const Value& stored) const {
  const std::string key = gateway_bytes(stored, "key");
  if (!key.starts_with(prefix_)) throw StrangeAnswer("expected a key that begins with " + prefix_);
  Value::Map fields = {{"key", key.substr(prefix_.size())},
                       {"revision", gateway_integer(stored, "mod_revision")}};
  if (stored.find("value") != nullptr) {
    fields.insert(fields.end(), {{"value", parse_json(gateway_bytes(stored, "value"))},
                                 {"version", gateway_integer(stored, "version")}});
  }
  return fields;
}

Value::Map EtcdRevisions::result(std::string_view kind, const Value& response) const {
  if (kind == "delete") return {{"deleted", gateway_integer(response, "deleted")}};
  if (kind == "range") {
    Value::List found;
    for (const Value& stored : gateway_list(response, "kvs")) found.emplace_back(key_value(stored));
    return {{"count", gateway_integer(response, "count")}, {"kvs", Value(std::move(found))}};
  }
  if (kind != "txn") return {};
  Value::List results;
  for (const Value& step : gateway_list(response, "responses")) {
    const Value* range = step.find("response_range");
    const Value* deletion = step.find("response_delete_range");
    results.emplace_back(range != nullptr      ? result("range", *range)
                         : deletion != nullptr ? result("delete", *deletion)
                                               : Value::Map());
  }
  return {{"succeeded", field(response, "succeeded") == Value(true)},
          {"results", Value(std::move(results))}};
}

Value EtcdRevisions::reply(const Value& body, const Value& response) const {
  const std::string type = body.string_or("type", "");
  Value::Map fields = result(type.substr(3), response);
  if (type != "kv_compact") {
    fields.emplace_back("revision", gateway_integer(field(response, "header"), "revision"));
  }
  return Value::map({{"type", type + "_ok"}, {"result", Value(std::move(fields))}});
}

Value EtcdRevisions::event(const Value& change) const {
  const Value& stored = field(change, "kv");
  Value::Map fields = key_value(stored);
  std::erase_if(fields, [](const Value::Field& one) { return one.first == "version"; });
  if (change.string_or("type", "PUT") == "PUT") {
    fields.emplace_back("created",
                        field(stored, "create_revision") == field(stored, "mod_revision"));
  }
  if (const Value* previous = change.find("prev_kv")) {
    fields.emplace_back("previous", Value(key_value(*previous)));
  }
  return Value(std::move(fields));
}

Value EtcdRevisions::watch_reply(std::string_view stream) const {
  Value::List responses;
  for (std::size_t end = 0; (end = stream.find('\n')) != stream.npos;
       stream.remove_prefix(end + 1)) {
    const Value message = parse_json(stream.substr(0, end));
    Value::List events;
    for (const Value& change : gateway_list(field(message, "result"), "events")) {
      events.push_back(event(change));
    }
    if (!events.empty()) responses.push_back(Value::map({{"events", Value(std::move(events))}}));
  }
  return Value::map({{"type", "kv_watch_ok"}, {"result", Value(std::move(responses))}});
}

}  // namespace faultrig::live
