#include "checkers/models/bank.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace faultrig {
namespace {

std::int64_t wrapped_sum(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

std::string account_name(const Value& value) {
  return value.is_string() ? value.as_string() : value.to_string();
}

// [10, 7] are the balances of the accounts 0 and 1.
Value by_account(const Value& value) {
  if (!value.is_list()) return value;
  Value::Map balances;
  for (std::size_t i = 0; i < value.as_list().size(); ++i) {
    balances.emplace_back(std::to_string(i), value.as_list()[i]);
  }
  return Value(std::move(balances));
}

bool are_balances(const Value& value) {
  if (!value.is_map()) return false;
  for (const auto& [account, balance] : value.as_map()) {
    if (!balance.is_integer()) return false;
  }
  return true;
}

}  // namespace

BankModel::BankModel(const Value& told) : starts_unknown_(told.is_nil()) {
  const Value initial = by_account(told);
  if (!initial.is_nil() && !are_balances(initial)) {
    throw ModelMismatch(fmt::format("a bank must start with a map of balances, or nil, not with {}",
                                    told.to_string()));
  }
  initial_ = starts_unknown_ ? number_of({0}) : state_showing(initial.as_map());
}

ModelState BankModel::state_showing(const Value::Map& balances) {
  State state = {1};
  for (const auto& [account, balance] : balances) {
    balance_in(state, accounts_.number_of(Value(account))) = balance.as_integer();
  }
  return number_of(std::move(state));
}

std::int64_t& BankModel::balance_in(State& state, std::uint32_t account) {
  if (state.size() < account + 2) state.resize(account + 2, 0);
  return state[account + 1];
}

ModelState BankModel::number_of(State state) {
  while (state.size() > 1 && state.back() == 0) state.pop_back();
  const auto [at, is_new] =
      numbers_.try_emplace(std::move(state), static_cast<ModelState>(states_.size()));
  if (is_new) {
    states_.push_back(&at->first);
    bytes_ += at->first.size() * sizeof(std::int64_t) + 80;
  }
  return at->second;
}

std::size_t BankModel::Hash::operator()(const State& state) const {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (const std::int64_t balance : state) {
    hash = (hash ^ static_cast<std::uint64_t>(balance)) * 0x9e3779b97f4a7c15ULL;
    hash ^= hash >> 32;
  }
  return hash;
}

BankModel::Command BankModel::compile(const Operation& operation) {
  if (operation.f == "read") {
    if (operation.outcome != Outcome::ok) return {Kind::unknown_read, 0};
    const Value balances = by_account(operation.output);
    if (!are_balances(balances)) {
      refuse_value(operation, "returns a map of balances, or a list of them", operation.output);
    }
    return {Kind::read, state_showing(balances.as_map())};
  }
  if (operation.f != "transfer") refuse_operation(operation, "bank", "transfer and read");
  const Value* from = operation.input.find("from");
  const Value* to = operation.input.find("to");
  const Value* amount = operation.input.find("amount");
  if (from == nullptr || to == nullptr || amount == nullptr || !amount->is_integer()) {
    refuse_value(operation, "takes {from, to, amount}", operation.input);
  }
  const Transfer transfer{accounts_.number_of(Value(account_name(*from))),
                          accounts_.number_of(Value(account_name(*to))), amount->as_integer()};
  const auto [at, is_new] =
      known_.try_emplace(transfer, static_cast<std::uint32_t>(transfers_.size()));
  if (is_new) transfers_.push_back(transfer);
  return {Kind::transfer, at->second};
}

std::optional<ModelState> BankModel::step(ModelState state, const Command& command) {
  if (command.kind == Kind::unknown_read) return state;
  if (command.kind == Kind::transfer) {
    const auto& [from, to, amount] = transfers_[command.what];
    State balances = *states_[state];
    balance_in(balances, from) = wrapped_sum(balance_in(balances, from), wrapped_sum(~amount, 1));
    balance_in(balances, to) = wrapped_sum(balance_in(balances, to), amount);
    return number_of(std::move(balances));
  }
  // Whatever the balances were before what was moved, they are now what was read.
  const bool is_known = states_[state]->front() != 0;
  if (!is_known || state == command.what) return command.what;
  return std::nullopt;
}

Value BankModel::balances_of(ModelState state) const {
  Value::Map balances;
  for (std::uint32_t account = 0; account + 1 < states_[state]->size(); ++account) {
    const std::int64_t balance = (*states_[state])[account + 1];
    if (balance != 0) balances.emplace_back(accounts_.value_of(account).as_string(), balance);
  }
  return Value(std::move(balances));
}

std::string BankModel::refusal(ModelState state, const Command& command) const {
  if (command.kind != Kind::read) return "a transfer is always possible";
  return fmt::format("{}, the read returned {}", describe(state),
                     balances_of(command.what).to_string());
}

std::string BankModel::describe(ModelState state) const {
  const bool is_known = states_[state]->front() != 0;
  return fmt::format("{} {}", is_known ? "the balances are" : "so far were moved",
                     balances_of(state).to_string());
}

ObjectParts BankModel::parts() const {
  if (starts_unknown_) return {};
  std::vector<std::int64_t> balances(accounts_.size(), 0);
  const State& initial = *states_[initial_];
  std::copy(initial.begin() + 1, initial.end(), balances.begin());
  return {.initial = std::move(balances), .are_sums = true};
}

void BankModel::add_accesses(const Command& command, std::vector<PartAccess>& accesses) const {
  if (command.kind == Kind::transfer) {
    const auto& [from, to, amount] = transfers_[command.what];
    if (from == to) return;
    accesses.push_back({.part = from, .added = wrapped_sum(~amount, 1)});
    accesses.push_back({.part = to, .added = amount});
  } else if (command.kind == Kind::read) {
    const State& seen = *states_[command.what];
    for (std::uint32_t account = 0; account < accounts_.size(); ++account) {
      const std::int64_t balance = account + 1 < seen.size() ? seen[account + 1] : 0;
      accesses.push_back({.part = account, .seen = balance});
    }
  }
}

}  // namespace faultrig
