#include "harness/node/maelstrom_services.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "harness/node/error_body.hpp"

namespace faultrig {
namespace {

// What a key-value request comes to where the key has this value.
struct KeyValueStep {
  Value::Map answer;
  std::optional<Value> written;
};

// `found`: the key's value; nullptr when it does not exist. Requires a request that
// `wrong_with` has nothing against.
KeyValueStep key_value_step(const Value& request, const Value* found) {
  const std::string type = request.string_or("type", "");
  if (type == "write") return {{{"type", "write_ok"}}, *request.find("value")};
  const Value* creates = request.find("create_if_not_exists");
  if (found == nullptr && type == "cas" && creates != nullptr && *creates == Value(true)) {
    return {{{"type", "cas_ok"}}, *request.find("to")};
  }
  if (found == nullptr) {
    return {error_body(ErrorCode::key_does_not_exist, "key does not exist"), std::nullopt};
  }
  if (type == "read") return {{{"type", "read_ok"}, {"value", *found}}, std::nullopt};
  const Value& from = *request.find("from");
  if (*found == from) return {{{"type", "cas_ok"}}, *request.find("to")};
  return {
      error_body(ErrorCode::precondition_failed,
                 fmt::format("current value {} is not {}", found->to_string(), from.to_string())),
      std::nullopt};
}

// Nothing for a request that a key-value store can carry out.
std::optional<Value::Map> wrong_with(const std::string& service, const Value& request) {
  const std::string type = request.string_or("type", "");
  std::vector<const char*> fields = {"key"};
  if (type == "write") fields.push_back("value");
  if (type == "cas") fields.insert(fields.end(), {"from", "to"});
  if (type != "read" && fields.size() == 1) {
    return error_body(ErrorCode::not_supported,
                      fmt::format("{} serves read, write and cas, not `{}`", service, type));
  }
  for (const char* field : fields) {
    if (request.find(field) != nullptr) continue;
    return error_body(ErrorCode::malformed_request, fmt::format("{} without `{}`", type, field));
  }
  return std::nullopt;
}

Value::Map apply_to_newest(VersionedStore& store, const Value& request) {
  const Value& key = *request.find("key");
  KeyValueStep step = key_value_step(request, store.read(key, store.newest()));
  if (step.written) store.write(key, *std::move(step.written));
  return std::move(step.answer);
}

}  // namespace

bool is_maelstrom_service(std::string_view name) {
  return std::ranges::count(maelstrom_service_names, name) > 0;
}

const Value* VersionedStore::read(const Value& key, std::int64_t state) const {
  const auto changes = changes_.find(key);
  if (changes == changes_.end()) return nullptr;
  const auto later =
      std::ranges::upper_bound(changes->second, state, {}, &std::pair<std::int64_t, Value>::first);
  return later == changes->second.begin() ? nullptr : &std::prev(later)->second;
}

void VersionedStore::write(const Value& key, Value value) {
  auto& changes = changes_[key];
  changes.emplace_back(++newest_, std::move(value));
  while (changes.size() > 1 && changes[1].first <= oldest()) changes.pop_front();
}

Message MaelstromServices::answer(const Message& request) {
  const Value body = request.wire_body();
  // A request without a number gets a null back, as there: some tell answers by the field.
  const auto reply = [&](Value::Map fields) {
    if (body.find("msg_id") == nullptr) fields.emplace_back("in_reply_to", Value());
    return reply_to({request.src, request.dest, body}, std::move(fields));
  };
  if (request.dest == "lin-tso") {
    if (body.string_or("type", "") == "ts") return reply({{"type", "ts_ok"}, {"ts", next_time_++}});
    return reply(error_body(ErrorCode::not_supported, "lin-tso serves `ts` alone"));
  }
  if (auto refused = wrong_with(request.dest, body)) return reply(*std::move(refused));
  if (request.dest == "lin-kv") return reply(apply_to_newest(linearizable_, body));
  if (request.dest == "seq-kv") return reply(sequential(request.src, body));
  return reply(last_write_wins(body));
}

// What changes nothing may have happened in any state since the client's last, also a write of the
// value that is there; the others make a new one, so they happen in the newest.
Value::Map MaelstromServices::sequential(const std::string& client, const Value& request) {
  std::int64_t& seen = seen_[client];
  seen = random_.between(std::max(seen, sequential_.oldest()), sequential_.newest());
  const Value* found = sequential_.read(*request.find("key"), seen);
  KeyValueStep step = key_value_step(request, found);
  if (!step.written || (found != nullptr && *step.written == *found)) return std::move(step.answer);
  Value::Map answer = apply_to_newest(sequential_, request);
  seen = sequential_.newest();
  return answer;
}

// A replica counts the writes that it knows of. Two that know of equally many have no order, so the
// greater value wins, whoever came later.
Value::Map MaelstromServices::last_write_wins(const Value& request) {
  Replicas& replicas = replicas_[*request.find("key")];
  const auto any = [&]() -> Stamped& { return replicas[random_.below(replicas.size())]; };
  const Stamped& told = any();
  Stamped& learns = any();
  if (std::pair(learns.time, learns.value) < std::pair(told.time, told.value)) learns = told;
  Stamped& asked = any();
  KeyValueStep step = key_value_step(request, asked.time == 0 ? nullptr : &asked.value);
  if (step.written) asked = {asked.time + 1, *std::move(step.written)};
  return std::move(step.answer);
}

}  // namespace faultrig
