#include "checkers/models/multi_register.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "checkers/history/micro_operation.hpp"

namespace faultrig {
namespace {

constexpr std::uint32_t nil = 0;

// Keeps the keys in order, and leaves out what is nil.
void put(SequenceTable::Sequence& registers, std::uint32_t key, std::uint32_t value) {
  std::size_t at = 0;
  while (at < registers.size() && registers[at] < key) at += 2;
  const bool is_there = at < registers.size() && registers[at] == key;
  const auto place = registers.begin() + static_cast<std::ptrdiff_t>(at);
  if (value == nil) {
    if (is_there) registers.erase(place, place + 2);
  } else if (is_there) {
    registers[at + 1] = value;
  } else {
    registers.insert(place, {key, value});
  }
}

}  // namespace

MultiRegisterModel::MultiRegisterModel(const Value& initial) {
  values_.number_of(Value());  // number 0
  SequenceTable::Sequence registers;
  if (initial.is_map()) {
    for (const auto& [key, value] : initial.as_map()) {
      put(registers, values_.number_of(Value(register_name(Value(key)))), values_.number_of(value));
    }
  } else if (!initial.is_nil()) {
    throw ModelMismatch(fmt::format("registers start as nil or a map of values by key, not as {}",
                                    initial.to_string()));
  }
  initial_ = states_.number_of(std::move(registers));
}

// Whether the answer tells what was read. One that cannot be an answer is complained of.
bool MultiRegisterModel::is_answered(const Operation& operation, const Value& request) {
  if (operation.outcome != Outcome::ok) return false;
  const std::string wrong = why_no_answer(request, operation.output);
  if (wrong.empty()) return operation.output.is_list();
  if (complaints_++ == 0) {
    first_complaint_ = fmt::format(
        "the transaction of process {} ({}) got a response that does not match its request ({}): "
        "{}",
        process_name(operation), invocation_place(operation), completion_place(operation), wrong);
  }
  return false;
}

std::vector<MultiRegisterModel::Access> MultiRegisterModel::accesses_of(
    const Operation& operation) {
  const Value& request = request_of(operation);
  constexpr std::string_view takes = R"(takes a list of ["r", key, value] and ["w", key, value])";
  if (!request.is_list()) refuse_value(operation, takes, request);
  const bool is_answered = this->is_answered(operation, request);
  std::vector<Access> accesses;
  for (std::size_t i = 0; i < request.as_list().size(); ++i) {
    const Value& text = request.as_list()[i];
    const auto asked = micro_operation_from(text);
    if (!asked) refuse_value(operation, takes, text);
    if (!asked->is_write && !is_answered) continue;
    const Value* value = asked->value;
    if (is_answered && (!asked->is_write || value->is_nil())) {
      value = micro_operation_from(operation.output.as_list()[i])->value;
    }
    accesses.push_back({asked->is_write, values_.number_of(Value(register_name(*asked->key))),
                        values_.number_of(*value)});
  }
  return accesses;
}

MultiRegisterModel::Command MultiRegisterModel::compile(const Operation& operation) {
  std::vector<Access> accesses = accesses_of(operation);
  const auto [at, is_new] =
      known_.try_emplace(accesses, static_cast<std::uint32_t>(transactions_.size()));
  if (is_new) {
    const bool writes = std::any_of(accesses.begin(), accesses.end(),
                                    [](const Access& access) { return access.is_write; });
    transactions_.push_back({std::move(accesses), writes});
  }
  return {at->second};
}

std::string MultiRegisterModel::complaint() const {
  if (complaints_ < 2) return first_complaint_;
  return fmt::format("{}; so were {} more", first_complaint_, complaints_ - 1);
}

std::uint32_t MultiRegisterModel::value_in(const SequenceTable::Sequence& registers,
                                           std::uint32_t key) const {
  for (std::size_t at = 0; at < registers.size(); at += 2) {
    if (registers[at] == key) return registers[at + 1];
  }
  return nil;
}

std::optional<ModelState> MultiRegisterModel::step(ModelState state, const Command& command) {
  SequenceTable::Sequence registers = states_.content(state);
  const Transaction& transaction = transactions_[command.transaction];
  for (const Access& access : transaction.accesses) {
    if (access.is_write) {
      put(registers, access.key, access.value);
    } else if (value_in(registers, access.key) != access.value) {
      return std::nullopt;
    }
  }
  return transaction.writes ? states_.number_of(std::move(registers)) : state;
}

std::string MultiRegisterModel::refusal(ModelState state, const Command& command) const {
  SequenceTable::Sequence registers = states_.content(state);
  for (const Access& access : transactions_[command.transaction].accesses) {
    const std::uint32_t held = value_in(registers, access.key);
    if (!access.is_write && held != access.value) {
      return fmt::format(
          "{} is {}, the transaction read {}", values_.value_of(access.key).as_string(),
          words_for(values_.value_of(held)), words_for(values_.value_of(access.value)));
    }
    if (access.is_write) put(registers, access.key, access.value);
  }
  return "it is always possible";
}

std::string MultiRegisterModel::describe(ModelState state) const {
  std::string text;
  const SequenceTable::Sequence& registers = states_.content(state);
  for (std::size_t at = 0; at < registers.size(); at += 2) {
    text +=
        fmt::format("{}{} = {}", at == 0 ? "" : ", ", values_.value_of(registers[at]).as_string(),
                    words_for(values_.value_of(registers[at + 1])));
  }
  return text.empty() ? "all registers are nil" : text;
}

ObjectParts MultiRegisterModel::parts() const {
  std::vector<std::int64_t> registers(values_.size(), nil);
  const SequenceTable::Sequence& initial = states_.content(initial_);
  for (std::size_t at = 0; at < initial.size(); at += 2) registers[initial[at]] = initial[at + 1];
  return {.initial = std::move(registers)};
}

// What a transaction reads after its own write, or again, is no news. Where it differs the
// transaction cannot have happened: it saw a value that nobody writes.
void MultiRegisterModel::add_accesses(const Command& command,
                                      std::vector<PartAccess>& accesses) const {
  const std::size_t begin = accesses.size();
  for (const Access& access : transactions_[command.transaction].accesses) {
    auto at = std::find_if(accesses.begin() + static_cast<std::ptrdiff_t>(begin), accesses.end(),
                           [&](const PartAccess& known) { return known.part == access.key; });
    if (at == accesses.end()) at = accesses.insert(at, {.part = access.key});
    if (access.is_write) {
      at->written = access.value;
    } else if (const auto known = at->written ? at->written : at->seen; !known) {
      at->seen = access.value;
    } else if (*known != access.value) {
      at->seen = static_cast<std::int64_t>(values_.size());
    }
  }
}

}  // namespace faultrig
