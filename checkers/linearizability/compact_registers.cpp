#include "checkers/linearizability/compact_registers.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/object_judge.hpp"
#include "checkers/parallel.hpp"

namespace faultrig {
namespace {

// The operations of one key as the register algorithms take them, by the rules of
// CasRegisterModel, intervals_of and as_register.
class CompactRegister {
 public:
  static constexpr ModelState initial_state = 0;

  CompactRegister(const CompactHistory& history, const Value& initial) : history_(history) {
    states_.number_of(initial);
  }

  std::vector<RegisterOperation> operations(std::span<const std::uint32_t> numbers) {
    constexpr std::size_t ahead = 8;  // the operations of a key lie far apart in memory
    std::vector<RegisterOperation> result;
    result.reserve(numbers.size());
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      if (i + ahead < numbers.size()) {
        const CompactOperation& later = history_.operations[numbers[i + ahead]];
        __builtin_prefetch(&later.f);
        __builtin_prefetch(&later.ended_at);
      }
      const CompactOperation& operation = history_.operations[numbers[i]];
      RegisterOperation one = effect_of(operation);
      one.invoked_at = operation.invoked_at;
      one.completed_at = operation.completed_at();
      if (one.is_certain() || one.is_mutation()) result.push_back(one);
    }
    return result;
  }

 private:
  using Kind = RegisterOperation::Kind;

  ModelState state_of(ValueCell cell) {
    return cell.is_nil() ? initial_state : states_.number_of(history_.values.value_of(cell));
  }

  RegisterOperation effect_of(const CompactOperation& operation) {
    if (operation.f == cells::write) return {Kind::write, 0, state_of(operation.input)};
    const ValueCell output = operation.outcome == Outcome::ok ? operation.output : ValueCell();
    if (operation.f == cells::read) return {Kind::read, state_of(output)};
    const auto pair = history_.values.items(operation.input);
    const ModelState from = state_of(pair[0]);
    if (output == cells::no) return {Kind::mismatch, from};
    const ModelState to = state_of(pair[1]);
    return from == to ? RegisterOperation{Kind::read, from}
                      : RegisterOperation{Kind::cas, from, to};
  }

  const CompactHistory& history_;
  ValueTable states_;
};

// For each key, the indices of the operations that did not fail.
std::vector<std::vector<std::uint32_t>> operations_by_key(const CompactHistory& history) {
  CellNumbers keys;
  std::vector<std::vector<std::uint32_t>> numbers;
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const std::uint32_t key = keys.number_of(history.operations[i].key);
    if (key == numbers.size()) numbers.emplace_back();
    if (history.operations[i].outcome != Outcome::fail) numbers[key].push_back(i);
  }
  return numbers;
}

}  // namespace

bool has_only_plain_registers(const CompactHistory& history) {
  const CompactValues& values = history.values;
  // A read of "" may stand for nil (initial_values.hpp).
  const auto is_plain = [&](ValueCell cell) {
    return cell.is_small_integer() || cell.is_nil() ||
           (values.is_scalar(cell) && values.value_of(cell) != Value(""));
  };
  return std::ranges::all_of(history.operations, [&](const CompactOperation& operation) {
    if (!values.is_scalar(operation.key)) return false;
    if (operation.f != cells::cas) {
      return (operation.f == cells::read || operation.f == cells::write) &&
             is_plain(operation.input) && is_plain(operation.output);
    }
    if (!operation.input.is_list()) return false;
    const auto pair = values.items(operation.input);
    return pair.size() == 2 && is_plain(pair[0]) && is_plain(pair[1]);
  });
}

std::optional<Verdict> prove_compact_registers(const CompactHistory& history,
                                               std::string_view model, const Value& initial,
                                               const CheckBudget& budget,
                                               const std::stop_token& stop) {
  const auto is_cas = [](const CompactOperation& operation) {
    return operation.f == cells::cas && operation.outcome != Outcome::fail;
  };
  if (model != "cas-register" &&
      (model != "register" || std::ranges::any_of(history.operations, is_cas))) {
    return std::nullopt;
  }
  const std::vector<std::vector<std::uint32_t>> keys = operations_by_key(history);
  std::vector<ObjectResult> results(keys.size());
  const std::size_t at_a_time = std::clamp<std::size_t>(budget.threads, 1, keys.size());
  // The linearizability checker repeats the work on a hard key, so that work is kept small.
  constexpr std::uint64_t max_steps_per_operation = 200, extra_operations = 1000;
  const std::uint64_t steps_per_operation =
      std::min(max_steps_per_operation, budget.steps / history.operations.size());
  std::atomic<bool> is_valid = true;
  parallel_for(keys.size(), budget.threads, [&](std::size_t key) {
    if (!is_valid) return;
    const std::uint64_t steps = steps_per_operation * (keys[key].size() + extra_operations);
    auto decision = decide_register(
        CompactRegister(history, initial).operations(keys[key]), CompactRegister::initial_state,
        {std::min(steps, budget.steps), budget.bytes / at_a_time, stop}, Wanted::verdict);
    if (decision && decision->result.end == SearchEnd::linearizable) {
      results[key].procedure = std::move(decision->procedure);
    } else {
      is_valid = false;
    }
  });
  if (!is_valid) return std::nullopt;
  Verdict verdict;
  verdict.checker = "linearizable";
  verdict.validity = Validity::valid;
  verdict.procedure = procedures_of(model, results);
  return verdict;
}

}  // namespace faultrig
