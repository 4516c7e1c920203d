#include "live/clients/etcd_transactions.hpp"

#include <map>
#include <set>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/archives.hpp"
#include "live/clients/conversation.hpp"

namespace faultrig::live {
namespace {

std::set<Value> keys_of_steps(const Value& steps) {
  std::set<Value> keys;
  for (const Value& step : steps.as_list()) keys.insert(step.as_list().at(1));
  return keys;
}

Value etcd_comparison(const std::string& key, const char* target, const char* name, Value value) {
  return Value::map(
      {{"key", to_base64(key)}, {"target", target}, {"result", "EQUAL"}, {name, std::move(value)}});
}

Value etcd_put(const std::string& key, const Value& value, const Value& lease = {}) {
  Value::Map put = {{"key", to_base64(key)}, {"value", to_base64(value.to_string())}};
  if (!lease.is_nil()) put.emplace_back("lease", lease);
  return Value::map({{"requestPut", std::move(put)}});
}

Value etcd_guarded(Value::List comparisons, Value::List requests) {
  return Value::map({{"compare", std::move(comparisons)}, {"success", std::move(requests)}});
}

}  // namespace

Value etcd_snapshot_request(const std::string& prefix, const Value& steps, bool is_serializable) {
  Value::List ranges;
  for (const Value& key : keys_of_steps(steps)) {
    const Value range = Value::map(
        {{"key", to_base64(prefix + key.to_string())}, {"serializable", is_serializable}});
    ranges.push_back(Value::map({{"requestRange", range}}));
  }
  return etcd_guarded({}, std::move(ranges));
}

EtcdCommit etcd_commit(const std::string& prefix, const Value& steps, const Value& snapshot) {
  const std::set<Value> keys = keys_of_steps(steps);
  const Value& responses = field(snapshot, "responses");
  if (!keys.empty() && (!responses.is_list() || responses.as_list().size() != keys.size())) {
    throw StrangeAnswer("expected a response for every key of the transaction");
  }
  std::map<Value, Value> values;
  Value::List unchanged;
  for (const Value& key : keys) {
    const Value& found =
        field(field(responses.as_list()[unchanged.size()], "response_range"), "kvs");
    Value revision = 0;  // of a key that does not exist
    if (found.is_list() && !found.as_list().empty()) {
      const auto stored = from_base64(found.as_list().front().string_or("value", ""));
      if (!stored) throw StrangeAnswer("expected base64 in the response");
      values[key] = parse_json(*stored);
      revision = field(found.as_list().front(), "mod_revision");
    }
    unchanged.push_back(etcd_comparison(prefix + key.to_string(), "MOD", "mod_revision", revision));
  }
  Value::List done, puts;
  std::set<Value> written;
  for (const Value& step : steps.as_list()) {
    const Value::List& parts = step.as_list();
    Value& value = values[parts.at(1)];
    if (parts[0] == Value("r")) {
      done.push_back(Value::list({parts[0], parts[1], value}));
      continue;
    }
    if (parts[0] == Value("append")) {
      if (!value.is_nil() && !value.is_list()) throw StrangeAnswer("expected a list");
      Value::List list = value.is_nil() ? Value::List() : value.as_list();
      list.push_back(parts.at(2));
      value = std::move(list);
    } else {
      value = parts.at(2);
    }
    written.insert(parts[1]);
    done.push_back(step);
  }
  for (const Value& key : written) puts.push_back(etcd_put(prefix + key.to_string(), values[key]));
  return {std::move(done),
          puts.empty() ? Value() : etcd_guarded(std::move(unchanged), std::move(puts))};
}

Value etcd_acquire_request(const std::string& key, const Value& owner, const Value& lease) {
  return etcd_guarded({etcd_comparison(key, "CREATE", "create_revision", 0)},
                      {etcd_put(key, owner, lease)});
}

Value etcd_release_request(const std::string& key, const Value& owner) {
  return etcd_guarded(
      {etcd_comparison(key, "VALUE", "value", to_base64(owner.to_string()))},
      {Value::map({{"requestDeleteRange", Value::map({{"key", to_base64(key)}})}})});
}

}  // namespace faultrig::live
