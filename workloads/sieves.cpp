#include "workloads/sieves.hpp"

#include <algorithm>
#include <bit>
#include <optional>
#include <unordered_map>
#include <unordered_set>

namespace faultrig {
namespace {

constexpr std::int64_t one_key_in = 1'000;

std::int64_t operations_of_newest_keys(const RunPlan& plan) {
  constexpr std::int64_t limit = 50'000;
  return plan.rate == 0 ? limit : std::min(limit, plan.rate * plan.keep_last.count() / 1'000);
}

struct HashOfValue {
  std::size_t operator()(const Value& value) const { return value.hash(); }
};

// Operations that go together or not at all: those of a key, or of a value in a queue.
struct Bundle {
  std::int64_t operations = 0;
  bool is_old = true;
  bool is_over = false;

  void add(bool old) {
    ++operations;
    is_old = is_old && old;
  }
};

std::vector<bool> retired_keys(const KeptKeys& kept, std::span<const Operation> operations,
                               const std::vector<bool>& old) {
  const auto key_of = [](const Operation& operation) {
    return operation.key && operation.key->is_integer() ? operation.key->as_integer() : 0;
  };
  std::unordered_map<std::int64_t, Bundle> keys;
  std::int64_t begun = 0;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    Bundle& bundle = keys[key_of(operations[i])];
    bundle.add(old[i]);
    const bool is_reread = bundle.operations > kept.operations_per_key();
    bundle.is_over = bundle.is_over || (is_reread && operations[i].outcome == Outcome::ok);
    begun = std::max(begun, key_of(operations[i]) + 1);
  }
  std::vector<bool> goes(operations.size());
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const std::int64_t key = key_of(operations[i]);
    const Bundle& bundle = keys[key];
    goes[i] = bundle.is_old && bundle.is_over && !kept.has(key, begun);
  }
  return goes;
}

// nullptr: a dequeue that is not known to have taken one.
const Value* value_passing(const Operation& operation) {
  if (operation.f == "enqueue") return &operation.input;
  return operation.output.is_nil() ? nullptr : &operation.output;
}

std::vector<bool> values_that_passed(std::span<const Operation> operations,
                                     const std::vector<bool>& old, bool keeps_failed) {
  std::unordered_map<Value, Bundle, HashOfValue> values;
  const Operation *last_enqueue = nullptr, *last_empty = nullptr;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& operation = operations[i];
    const Value* const value = value_passing(operation);
    if (value == nullptr) {
      if (operation.outcome == Outcome::ok) last_empty = &operation;
      continue;
    }
    const bool is_enqueue = operation.f == "enqueue";
    if (is_enqueue) last_enqueue = &operation;
    Bundle& bundle = values[*value];
    bundle.add(old[i]);
    const bool has_failed = operation.outcome == Outcome::fail;
    bundle.is_over = bundle.is_over || !is_enqueue || (has_failed && !keeps_failed);
  }
  if (last_enqueue != nullptr) values[last_enqueue->input].is_over = false;
  std::vector<bool> goes(operations.size());
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& operation = operations[i];
    if (const Value* const value = value_passing(operation)) {
      const Bundle& bundle = values[*value];
      goes[i] = bundle.is_old && bundle.is_over;
    } else {
      // A dequeue of unknown outcome may have taken a value, or may take one at any later time.
      goes[i] = old[i] && operation.outcome != Outcome::info && &operation != last_empty;
    }
  }
  return goes;
}

std::vector<bool> covered_reads(std::span<const Operation> operations,
                                const std::vector<bool>& old) {
  std::vector<bool> goes(operations.size());
  // By the old reads that stay: the last one first.
  std::optional<std::unordered_set<Value, HashOfValue>> shown;
  for (std::size_t i = operations.size(); i-- > 0;) {
    const Operation& read = operations[i];
    if (read.f != "read" || !old[i]) continue;
    goes[i] = true;
    if (!read.output.is_list()) continue;
    if (!shown) {
      shown.emplace();
      goes[i] = false;
    }
    for (const Value& element : read.output.as_list()) {
      if (shown->insert(element).second) goes[i] = false;
    }
  }
  return goes;
}

}  // namespace

KeptKeys::KeptKeys(const RunPlan& plan, int operations_per_key)
    : operations_per_key_(operations_per_key),
      newest_(1 + operations_of_newest_keys(plan) / operations_per_key) {}

bool KeptKeys::has(std::int64_t key, std::int64_t begun) const {
  return key % one_key_in == 0 || std::has_single_bit(static_cast<std::uint64_t>(key)) ||
         key >= begun - newest_;
}

Sieve register_sieve(const KeptKeys& kept) {
  return [kept](std::span<const Operation> operations, const std::vector<bool>& old) {
    return retired_keys(kept, operations, old);
  };
}

Sieve bank_sieve() {
  return [](std::span<const Operation>, const std::vector<bool>& old) { return old; };
}

Sieve queue_sieve(bool at_least_once) {
  return [at_least_once](std::span<const Operation> operations, const std::vector<bool>& old) {
    return values_that_passed(operations, old, at_least_once);
  };
}

Sieve set_sieve() { return covered_reads; }

}  // namespace faultrig
