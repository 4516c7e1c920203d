#include "checkers/invariants/shown.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/history/micro_operation.hpp"
#include "checkers/strings.hpp"
#include "checkers/transactions/access_text.hpp"

namespace faultrig {
namespace {

// So many answers without a trace of any write are no chance: fewer may all have come first.
constexpr std::uint64_t few_answers = 10;

constexpr std::string_view only_changing[] = {
    "write",    "put",       "set",     "append",  "add",       "insert",
    "remove",   "delete",    "enqueue", "push",    "increment", "decrement",
    "transfer", "broadcast", "send",    "release", "unlock",    "commit_offsets"};
// What is taken out was put in by somebody else.
constexpr std::string_view only_telling[] = {"read", "get",   "contains", "dequeue",
                                             "pop",  "drain", "poll",     "list_committed_offsets"};

// How much an answer shows of what was written.
enum class Trace { none, some, perhaps };

// Nobody starts with a text or a list that has something in it; numbers, truths and maps can be
// what was there at first.
Trace trace_in(const Value& answer) {
  switch (answer.kind()) {
    case Value::Kind::nil:
      return Trace::none;
    case Value::Kind::string:
      return answer.as_string().empty() ? Trace::perhaps : Trace::some;
    case Value::Kind::list:
      return answer.as_list().empty() ? Trace::none : Trace::some;
    case Value::Kind::map:
      return answer.as_map().empty() ? Trace::none : Trace::perhaps;
    case Value::Kind::boolean:
      return Trace::perhaps;
    default:
      return answer == Value(0) ? Trace::perhaps : Trace::some;
  }
}

struct Look {
  OperationRole role;
  Trace trace = Trace::none;
};

// The accesses of a transaction; nullptr for any other operation.
const Value::List* accesses_in(const Operation& operation) {
  const Value& told = operation.output.is_nil() ? request_of(operation) : operation.output;
  const bool are_accesses =
      told.is_list() && !told.as_list().empty() && parse_access(told.as_list().front());
  return are_accesses ? &told.as_list() : nullptr;
}

// Calls `take` with the key and each value that a transaction read, except those that it wrote
// itself: a store that keeps nothing can return these too.
template <typename Take>
void each_foreign_value(const Value::List& accesses, const Take& take) {
  std::set<std::pair<Value, Value>> own;
  for (const Value& text : accesses) {
    const auto access = parse_access(text);
    if (!access) continue;
    const Value key = canonical_key(*access->key);
    if (access->kind != ParsedAccess::Kind::read) {
      own.emplace(key, *access->value);
      continue;
    }
    const Value& read = *access->value;
    if (own.contains({key, read})) continue;
    for (const Value& value : read.is_list() ? std::span(read.as_list()) : std::span(&read, 1)) {
      if (own.contains({key, value})) continue;
      take(key, value, read.is_list() ? Trace::some : trace_in(value));
      break;
    }
  }
}

// Nothing for what is no transaction.
std::optional<Look> look_at_transaction(const Operation& operation) {
  const Value::List* const accesses = accesses_in(operation);
  if (accesses == nullptr) return std::nullopt;
  Look look{{false, false}};
  for (const Value& text : *accesses) {
    const auto access = parse_access(text);
    const bool reads = access && access->kind == ParsedAccess::Kind::read;
    (reads ? look.role.observes : look.role.changes) = true;
  }
  each_foreign_value(*accesses, [&](const Value&, const Value&, Trace trace) {
    if (trace == Trace::some) look.trace = trace;
  });
  return look;
}

// Whether a transaction read a value such as 0 that another one wrote.
bool has_read_from_another(std::span<const Operation> operations) {
  std::set<std::pair<Value, Value>> written, read;
  for (const Operation& operation : operations) {
    const Value::List* const accesses = accesses_in(operation);
    if (accesses == nullptr || operation.outcome == Outcome::fail) continue;
    for (const Value& text : *accesses) {
      const auto access = parse_access(text);
      if (!access || access->kind == ParsedAccess::Kind::read) continue;
      written.emplace(canonical_key(*access->key), *access->value);
    }
    if (operation.outcome != Outcome::ok) continue;
    each_foreign_value(*accesses, [&](const Value& key, const Value& value, Trace trace) {
      if (trace != Trace::none) read.emplace(key, value);
    });
  }
  return std::ranges::any_of(read, [&](const auto& version) { return written.contains(version); });
}

Look look_at(const Operation& operation) {
  if (const auto transaction = look_at_transaction(operation)) return *transaction;
  const OperationRole role = role_of(operation.f);
  // An operation that may do both tells something by succeeding: a cas met its value, a lock was
  // free.
  return {role, role.changes ? Trace::some : trace_in(operation.output)};
}

// Whether an answer that may be the first state is another one: the same question was answered
// differently before, or somebody wrote just that.
bool has_hidden_trace(std::span<const Operation> operations) {
  using Question = std::pair<std::string_view, Value>;
  std::map<Question, const Value*> first_answers;
  std::map<Value, std::vector<const Value*>> written;  // by key
  for (const Operation& operation : operations) {
    const Value key = operation.key.value_or(Value());
    if (operation.outcome == Outcome::fail || accesses_in(operation) != nullptr) continue;
    if (role_of(operation.f).changes) {
      written[key].push_back(&request_of(operation));
      continue;
    }
    if (operation.outcome != Outcome::ok) continue;
    const auto [first, is_new] =
        first_answers.try_emplace(Question(operation.f, key), &operation.output);
    if (!is_new && *first->second != operation.output) return true;
  }
  return std::any_of(first_answers.begin(), first_answers.end(), [&](const auto& answer) {
    const auto& values = written[answer.first.second];
    return !answer.second->is_nil() &&
           std::any_of(values.begin(), values.end(),
                       [&](const Value* value) { return *value == *answer.second; });
  });
}

}  // namespace

OperationRole role_of(std::string_view f) {
  if (strings::is_among(f, only_changing)) return {true, false};
  if (strings::is_among(f, only_telling)) return {false, true};
  return {};
}

std::string what_was_not_shown(std::span<const Operation> operations) {
  bool is_changed = false, is_seen = false;
  std::uint64_t happened = 0, answers = 0, ids = 0;
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::fail) continue;
    ++happened;
    const Look look = look_at(operation);
    is_changed = is_changed || look.role.changes;
    if (operation.outcome != Outcome::ok || !look.role.observes) continue;
    ++answers;
    ids += operation.f == "generate";
    is_seen = is_seen || look.trace == Trace::some;
    if (is_changed && is_seen && ids != 1) return "";
  }
  if (ids == 1 && answers == 1) return "only one ID was issued, so uniqueness was not tested";
  if (happened == 1) return "";
  if (answers == 0) return "no response shows whether any write took effect";
  if (!is_changed) {
    return fmt::format("nothing was written: {} showed only the initial state",
                       answers == 1 ? "one response" : fmt::format("{} responses", answers));
  }
  if (answers < few_answers || is_seen || has_hidden_trace(operations)) return "";
  if (has_read_from_another(operations)) return "";
  return fmt::format("none of {} responses showed any written value", answers);
}

}  // namespace faultrig
