#include "harness/node/maelstrom_services.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "harness/node/node.hpp"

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

// Nothing for a request that a key-value store can execute.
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

using Neighbours = std::vector<std::size_t>;

// The neighbours of the node at `place` among `count`.
Neighbours in_grid(std::size_t place, std::size_t count) {
  std::size_t width = 1;
  while (width * width < count) ++width;
  Neighbours near;
  if (place + width < count) near.push_back(place + width);
  if (place >= width) near.push_back(place - width);
  if (place % width + 1 < width && place + 1 < count) near.push_back(place + 1);
  if (place % width > 0) near.push_back(place - 1);
  return near;
}

Neighbours in_line(std::size_t place, std::size_t count) {
  Neighbours near;
  if (place > 0) near.push_back(place - 1);
  if (place + 1 < count) near.push_back(place + 1);
  return near;
}

Neighbours in_total(std::size_t place, std::size_t count) {
  Neighbours near;
  for (std::size_t other = 0; other < count; ++other) {
    if (other != place) near.push_back(other);
  }
  return near;
}

template <std::size_t children>
Neighbours in_tree(std::size_t place, std::size_t count) {
  Neighbours near;
  if (place > 0) near.push_back((place - 1) / children);
  for (std::size_t child = place * children + 1;
       child <= place * children + children && child < count; ++child) {
    near.push_back(child);
  }
  return near;
}

using Shape = Neighbours (*)(std::size_t place, std::size_t count);
constexpr std::pair<const char*, Shape> shapes[] = {
    {"grid", in_grid},     {"line", in_line},     {"total", in_total},   {"tree", in_tree<2>},
    {"tree2", in_tree<2>}, {"tree3", in_tree<3>}, {"tree4", in_tree<4>},
};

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

const std::vector<std::string>& topology_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const auto& [name, shape] : shapes) all.emplace_back(name);
    return all;
  }();
  return names;
}

Value topology_of(std::string_view name, const std::vector<NodeName>& nodes) {
  const auto* const found =
      std::ranges::find_if(shapes, [&](const auto& shape) { return name == shape.first; });
  if (found == std::end(shapes)) return {};
  Value::Map all;
  for (std::size_t place = 0; place < nodes.size(); ++place) {
    Value::List near;
    for (const std::size_t other : found->second(place, nodes.size())) {
      near.emplace_back(nodes[other]);
    }
    all.emplace_back(nodes[place], Value(std::move(near)));
  }
  return Value(std::move(all));
}

}  // namespace faultrig
