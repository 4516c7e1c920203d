#include "checkers/initial_values.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "checkers/history/micro_operation.hpp"
#include "checkers/models/locks.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_guesses = 3;

bool is_plain_read(const Operation& operation) {
  return operation.f == "read" || operation.f == "get";
}

// Calls `visit(key, value, is_write)` for each value that the operation found or may have written.
template <typename Visit>
void for_each_access(const Operation& operation, const Visit& visit) {
  if (operation.outcome == Outcome::fail) return;
  const bool is_ok = operation.outcome == Outcome::ok;
  const Value key = operation.key.value_or(Value());
  const Value& input = operation.input;
  if (is_plain_read(operation)) {
    if (is_ok) visit(key, operation.output, false);
  } else if (operation.f == "cas" && input.is_list() && input.as_list().size() == 2) {
    if (operation.output == Value(false)) return;
    if (is_ok) visit(key, input.as_list()[0], false);
    visit(key, input.as_list()[1], true);
  } else {
    visit(key, input, true);
  }
}

template <typename Visit>
void for_each_step(const Operation& transaction, const Visit& visit) {
  const bool is_ok = transaction.outcome == Outcome::ok;
  const Value& steps = is_ok ? transaction.output : transaction.input;
  if (transaction.outcome == Outcome::fail || !steps.is_list()) return;
  for (const Value& text : steps.as_list()) {
    const auto step = micro_operation_from(text);
    if (!step || (!step->is_write && !is_ok)) continue;
    visit(Value(register_name(*step->key)), *step->value, step->is_write);
  }
}

// What was found in registers before any write of their key had completed.
class FirstValues {
 public:
  FirstValues(std::span<const Operation> operations, bool are_transactions)
      : are_transactions_(are_transactions) {
    std::unordered_map<Value, std::int64_t> overwritten_at;  // by key
    for (const Operation& operation : operations) {
      visit(operation, [&](const Value& key, const Value& value, bool is_write) {
        has_nil_ = has_nil_ || (!is_write && value.is_nil());
        std::int64_t& end = overwritten_at.try_emplace(key, Operation::never).first->second;
        if (is_write) end = std::min(end, operation.completed_at);
        if (is_write || end < operation.invoked_at) return;
        if (is_zero_value(value) && zero_.is_nil()) zero_ = value;
        const auto found = unexplained_.try_emplace({key, value}, operation.completed_at).first;
        found->second = std::min(found->second, operation.completed_at);
      });
      if (has_nil_) return;
    }
    for (const Operation& operation : operations) {
      visit(operation, [&](const Value& key, const Value& value, bool is_write) {
        const auto found = is_write ? unexplained_.find({key, value}) : unexplained_.end();
        if (found != unexplained_.end() && operation.invoked_at < found->second) {
          unexplained_.erase(found);
        }
      });
    }
  }

  std::vector<Value> guesses() const {
    if (has_nil_) return {};  // then that is what an unwritten register holds
    std::vector<Value> values;
    if (!zero_.is_nil()) values.push_back(zero_);
    std::map<std::string, Value> by_key;
    for (const auto& [found, end] : unexplained_) {
      const auto& [key, value] = found;
      if (values.size() < max_guesses && std::ranges::count(values, value) == 0) {
        values.push_back(value);
      }
      if (are_transactions_) by_key.emplace(key.as_string(), value);
    }
    if (values.size() < 2 || !are_transactions_) return values;
    return {Value(Value::Map(by_key.begin(), by_key.end()))};
  }

 private:
  template <typename Visit>
  void visit(const Operation& operation, const Visit& each) const {
    are_transactions_ ? for_each_step(operation, each) : for_each_access(operation, each);
  }

  bool are_transactions_;
  bool has_nil_ = false;
  Value zero_;
  // Keys and values that nobody had begun to write when they were first found, and that time.
  std::map<std::pair<Value, Value>, std::int64_t> unexplained_;
};

// The result of the first read, if it ended before anything else began.
std::vector<Value> read_before_updates(std::span<const Operation> operations) {
  const auto update = std::ranges::find_if(operations, [](const Operation& operation) {
    return operation.f != "read" && operation.outcome != Outcome::fail;
  });
  const std::int64_t updated_at =
      update == operations.end() ? Operation::never : update->invoked_at;
  const auto read = std::find_if(operations.begin(), update, [&](const Operation& operation) {
    return operation.outcome == Outcome::ok && operation.completed_at < updated_at;
  });
  if (read == update || read->output.is_nil() || is_zero_value(read->output)) return {};
  return {read->output};
}

// The value of version 0.
std::vector<Value> read_at_first_version(std::span<const Operation> operations) {
  for (const Operation& operation : operations) {
    if (operation.f != "read" || !operation.output.is_list()) continue;
    const Value::List& pair = operation.output.as_list();
    if (pair.size() == 2 && pair[0] == Value(0) && !pair[1].is_nil()) return {pair[1]};
  }
  return {};
}

// The most permits that were certainly held at one time, and the fewest.
std::pair<std::int64_t, std::int64_t> permits_held(std::span<const Operation> operations,
                                                   bool has_amounts) {
  constexpr std::int64_t max_permits = 1'000'000;
  std::map<std::pair<Value, std::int64_t>, std::int64_t> changes;  // by key and event
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::fail) continue;
    const LockCall call = lock_call_or_refused(operation);
    const bool has_amount = has_amounts && operation.input.is_integer();
    const std::int64_t amount =
        has_amount ? std::min(operation.input.as_integer(), max_permits) : 1;
    const Value key = operation.key.value_or(Value());
    if (call == LockCall::release) changes[{key, operation.invoked_at}] = -amount;
    if (call == LockCall::acquire && operation.outcome == Outcome::ok) {
      changes[{key, operation.completed_at}] = amount;
    }
  }
  std::map<Value, std::int64_t> held;
  std::pair<std::int64_t, std::int64_t> range{0, 0};
  for (const auto& [when, change] : changes) {
    const std::int64_t now = held[when.first] += change;
    range = {std::max(range.first, now), std::min(range.second, now)};
  }
  return range;
}

}  // namespace

bool is_zero_value(const Value& value) {
  const bool is_empty =
      (value.is_list() && value.as_list().empty()) || (value.is_map() && value.as_map().empty());
  return is_empty || value == Value(0) || value == Value("") || value == Value(false);
}

bool reads_empty_text_for_nil(std::span<const Operation> operations) {
  bool has_empty_text = false;
  for (const Operation& operation : operations) {
    if (operation.outcome != Outcome::ok || !is_plain_read(operation)) continue;
    if (operation.output.is_nil()) return false;
    has_empty_text =
        has_empty_text || (operation.output.is_string() && is_zero_value(operation.output));
  }
  return has_empty_text;
}

std::vector<Value> likely_initial_values(std::span<const Operation> operations,
                                         std::string_view model) {
  if (model == "register" || model == "cas-register" || model == "kv-map") {
    return FirstValues(operations, false).guesses();
  }
  if (model == "multi-register") return FirstValues(operations, true).guesses();
  if (model == "versioned-register") return read_at_first_version(operations);
  if (model == "counter" || model == "set" || model == "list") {
    return read_before_updates(operations);
  }
  if (model == "semaphore") {
    const std::int64_t permits = permits_held(operations, true).first;
    if (permits > 1) return {Value(permits)};
  }
  if (model == "mutex" && permits_held(operations, false).second < 0) return {Value(true)};
  return {};
}

Value initial_by_key(std::span<const Operation> transactions, const Value& initial) {
  if (initial.is_nil() || initial.is_map()) return initial;
  std::set<std::string> keys;
  for (const Operation& transaction : transactions) {
    const Value& steps = request_of(transaction);
    if (!steps.is_list()) continue;
    for (const Value& step : steps.as_list()) {
      if (step.is_list() && step.as_list().size() > 1)
        keys.insert(register_name(step.as_list()[1]));
    }
  }
  Value::Map by_key;
  for (const std::string& key : keys) by_key.emplace_back(key, initial);
  return Value(std::move(by_key));
}

}  // namespace faultrig
