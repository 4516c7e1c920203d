#include "targets/raft_kv/state_machine.hpp"

#include <fmt/format.h>

#include <limits>

#include "targets/raft_kv/body_field.hpp"

namespace faultrig::raft_kv {
namespace {

// Bodies of replies, without `in_reply_to`.
[[gnu::noinline]] Value missing_key(const Value& key) {
  return error_body(ErrorCode::key_does_not_exist, "no key " + key.to_string());
}
[[gnu::flatten, gnu::noinline]] Value value_body(const char* type, Value value) {
  Value::Map body;
  body.reserve(3);  // with its `in_reply_to`
  body.emplace_back("type", type);
  body.emplace_back("value", std::move(value));
  return Value(std::move(body));
}

// In a snapshot.
struct StoredQueue {
  std::int64_t next = 0;
  Value::List values;
  static constexpr auto fields =
      std::tuple(field("next", &StoredQueue::next), field("values", &StoredQueue::values));
};
// Empty when the snapshot does not have it; not good when it is of another kind.
template <typename T>
T part_of(const Value& snapshot, const char* name, bool& is_good) {
  const Value* found = snapshot.find(name);
  if (found == nullptr) return {};
  std::optional<T> part = field_from<T>(*found, std::numeric_limits<std::int64_t>::min(),
                                        std::numeric_limits<std::int64_t>::max());
  is_good = is_good && part;
  return part ? *std::move(part) : T();
}

}  // namespace

[[gnu::flatten, gnu::noinline]] Value StateMachine::apply(const LogCommand& command) {
  if (!command.change) return Value();
  const auto& [client, id, operation] = *command.command;
  return sessions_.reply_once(client, id, command.fingerprint, [&] { return execute(command); });
}

[[gnu::flatten, gnu::noinline]] Value StateMachine::execute(const LogCommand& command) {
  static const Value write_ok = Value::lasting({{"type", "write_ok"}});  // most replies
  const Value& operation = command.command->operation;
  const auto given = [&](std::string_view name) -> auto& { return *body_field(operation, name); };
  switch (*command.change) {
    case OperationKind::write:
      registers_.put(given("key"), given("value"), command.register_digest);
      return write_ok;
    case OperationKind::cas:
      return compare_and_set(command);
    case OperationKind::transaction:
      return transact(given("txn"), [this](const Value::List& access) { write_access(access); });
    case OperationKind::add_element:
      set_.put(given("element"), Value());
      return Value::map({{"type", "add_ok"}});
    case OperationKind::add_delta:
      return add_to_counter(given("delta").as_integer());
    case OperationKind::enqueue:
      queue_.put(queue_end_++, given("value"));
      return Value::map({{"type", "enqueue_ok"}});
    case OperationKind::dequeue:
      return value_body("dequeue_ok", queue_.take_first());
    case OperationKind::generate:
      return Value::map({{"type", "generate_ok"}, {"id", ++ids_}});
    default:
      return Value();  // it only reads
  }
}

Value StateMachine::read(const Value& operation) const {
  const std::optional<OperationKind> kind = kind_of(operation);
  if (kind == OperationKind::read) {
    const Value& key = *body_field(operation, "key");
    const Value* value = registers_.find(key);
    return value == nullptr ? missing_key(key) : value_body("read_ok", *value);
  }
  if (kind == OperationKind::transaction)
    return transact(*body_field(operation, "txn"), [](auto&) {});
  if (kind == OperationKind::read_set) return value_body("read_ok", set_.keys());
  if (kind == OperationKind::read_counter) return value_body("read_ok", counter_);
  return Value();
}

Value StateMachine::compare_and_set(const LogCommand& command) {
  const Value& operation = command.command->operation;
  const Value& key = *body_field(operation, "key");
  const Value& from = *body_field(operation, "from");
  const Value* held = registers_.find(key);
  if (held == nullptr) {
    const Value* create = body_field(operation, "create_if_not_exists");
    if (create == nullptr || *create != Value(true)) return missing_key(key);
  } else if (*held != from) {
    return error_body(
        ErrorCode::precondition_failed,
        fmt::format("expected {}, but it is {}", from.to_string(), held->to_string()));
  }
  registers_.put(key, *body_field(operation, "to"), command.register_digest);
  static const Value cas_ok = Value::lasting({{"type", "cas_ok"}});
  return cas_ok;
}

template <typename Write>
[[gnu::noinline]] Value StateMachine::transact(const Value& accesses, Write write) const {
  Value::List results;
  for (const Value& access : accesses.as_list()) {
    if (is_write_access(access)) {
      write(access.as_list());
      results.push_back(access);
    } else {
      const Value& key = access.as_list()[1];
      const Value* held = registers_.find(key);
      results.push_back(Value::list({"r", key, held == nullptr ? Value() : *held}));
    }
  }
  return Value::map({{"type", "txn_ok"}, {"txn", Value(std::move(results))}});
}

// To append to a missing key makes a list, and any other value counts as the first element of one.
[[gnu::noinline]] void StateMachine::write_access(const Value::List& access) {
  const Value& key = access[1];
  if (access[0].as_string() != "append") return registers_.put(key, access[2]);
  const Value* held = registers_.find(key);
  Value::List list;
  if (held != nullptr) list = held->is_list() ? held->as_list() : Value::List{*held};
  list.push_back(access[2]);
  registers_.put(key, Value(std::move(list)));
}

[[gnu::noinline]] Value StateMachine::add_to_counter(std::int64_t delta) {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(counter_, delta, &sum)) {
    return error_body(ErrorCode::precondition_failed,
                      fmt::format("{} and {} make no number of 64 bits", counter_, delta));
  }
  counter_ = sum;
  return Value::map({{"type", "add_ok"}});
}

[[gnu::flatten, gnu::noinline]] std::uint64_t StateMachine::data_digest() const {
  return field_digest(
      std::tuple(registers_.digest(), set_.digest(), queue_.digest(), queue_end_, counter_, ids_));
}

Value StateMachine::to_value(bool with_sessions) const {
  Value::List registers;
  for (const auto& [key, held] : registers_.held()) {
    registers.push_back(Value::list({key, held.first}));
  }
  StoredQueue queue{queue_end_, {}};
  for (const auto& [place, held] : queue_.held()) queue.values.push_back(held.first);
  Value::Map fields{
      {"entries", Value(std::move(registers))},
      {"sessions", with_sessions ? sessions_.to_value() : Sessions(limits()).to_value()}};
  if (!set_.held().empty()) fields.emplace_back("set", set_.keys());
  if (counter_ != 0) fields.emplace_back("counter", counter_);
  if (ids_ != 0) fields.emplace_back("ids", ids_);
  if (queue_end_ != 0) fields.emplace_back("queue", field_value(queue));
  return Value(std::move(fields));
}

std::optional<StateMachine> StateMachine::from_value(const Value& value, SessionLimits limits) {
  const Value* sessions = value.find("sessions");
  if (sessions == nullptr || value.find("entries") == nullptr) return std::nullopt;
  std::optional<Sessions> remembered = Sessions::from_value(*sessions, limits);
  if (!remembered) return std::nullopt;
  StateMachine result(limits);
  result.sessions_ = *std::move(remembered);
  bool is_good = true;
  for (const auto& [key, held] :
       part_of<std::vector<std::pair<Value, Value>>>(value, "entries", is_good)) {
    result.registers_.put(key, held);
  }
  for (const Value& element : part_of<Value::List>(value, "set", is_good)) {
    result.set_.put(element, Value());
  }
  result.counter_ = part_of<std::int64_t>(value, "counter", is_good);
  result.ids_ = part_of<std::int64_t>(value, "ids", is_good);
  const auto queue = part_of<StoredQueue>(value, "queue", is_good);
  result.queue_end_ = queue.next - std::ssize(queue.values);
  if (!is_good || result.queue_end_ < 0) return std::nullopt;
  for (const Value& each : queue.values) result.queue_.put(result.queue_end_++, each);
  return result;
}

}  // namespace faultrig::raft_kv
