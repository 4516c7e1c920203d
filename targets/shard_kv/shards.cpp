#include "targets/shard_kv/shards.hpp"

#include <fmt/format.h>

#include "harness/node/node.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::shard_kv {

bool Shards::is_move(const std::string& type) {
  return type == "leave" || type == "install" || type == "drop";
}

std::string Shards::problem_of(const Value& request) {
  const std::string type = request.string_or("type", "");
  if (type == "install" && request.find("values") == nullptr) return "install needs `values`";
  return is_move(type) ? "" : problem_of_register_request(request).text;
}

Value::Map Shards::execute(const Value& request, std::int64_t) {
  const std::string type = request.string_or("type", "");
  if (is_move(type)) return move(type, request);
  const Value& key = *request.find("key");
  const auto number =
      static_cast<std::int64_t>(stable_hash(key) % static_cast<std::uint64_t>(config_.shards));
  if (bugs_.has(Bug::shard_serve_not_owned)) shards.try_emplace(number);
  const auto shard = shards.find(number);
  const bool serves = shard != shards.end() &&
                      (!shard->second.is_leaving || bugs_.has(Bug::shard_serve_while_copying) ||
                       bugs_.has(Bug::shard_serve_not_owned));
  if (!serves) {
    return error_body(ErrorCode::temporarily_unavailable,
                      fmt::format("shard {} is with another group", number));
  }
  return carry_out(shard->second.values, request);
}

Value::Map Shards::move(const std::string& type, const Value& request) {
  const std::int64_t number = request.integer_or("shard", 0);
  const std::int64_t change = request.integer_or("change", 0);
  const auto shard = shards.find(number);
  if (type == "install") {
    const bool is_old = change <= latest[number] && !bugs_.has(Bug::shard_old_move_overwrites);
    const auto values = field_from<std::map<Value, Value>>(*request.find("values"));
    if (is_old || !values) return {{"type", "move_ok"}};
    shards[number] = {change, false, 0, 0, *values};
    latest[number] = std::max(latest[number], change);
  } else if (shard != shards.end() && type == "leave" && !shard->second.is_leaving &&
             change > shard->second.since) {
    shard->second.is_leaving = true;
    shard->second.change = change;
    shard->second.to = request.integer_or("to", 0);
  } else if (shard != shards.end() && type == "drop" && shard->second.is_leaving &&
             shard->second.change == change) {
    shards.erase(shard);
  }
  return {{"type", "move_ok"}};
}

}  // namespace faultrig::shard_kv
