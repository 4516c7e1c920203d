#include "checkers/models/locks.hpp"

#include <fmt/format.h>

#include <limits>

namespace faultrig {

FencedLockModel::FencedLockModel(const Value& initial) {
  if (!initial.is_nil() && !initial.is_integer()) {
    throw ModelMismatch(
        fmt::format("a fenced lock starts with the last token given (nil for none), not with {}",
                    initial.to_string()));
  }
  constexpr std::int64_t none = std::numeric_limits<std::int64_t>::min();
  number_of({nobody, initial.is_nil() ? none : initial.as_integer()});
}

ModelState FencedLockModel::number_of(const State& state) {
  const auto [at, is_new] = numbers_.try_emplace(state, static_cast<ModelState>(states_.size()));
  if (is_new) states_.push_back(state);
  return at->second;
}

FencedLockModel::Command FencedLockModel::compile(const Operation& operation) {
  const LockCall call = lock_call_of(operation, "fenced lock");
  const std::uint32_t owner = owners_.number_of(lock_owner_of(operation));
  if (call == LockCall::refused) return {Kind::refused, owner, 0};
  if (call == LockCall::release) return {Kind::release, owner, 0};
  if (operation.outcome != Outcome::ok) return {Kind::acquire_unknown, owner, 0};
  if (operation.output.is_nil()) return {Kind::acquire_without_token, owner, 0};
  if (!operation.output.is_integer()) {
    refuse_value(operation, "returns an integer token", operation.output);
  }
  return {Kind::acquire, owner, operation.output.as_integer()};
}

std::optional<ModelState> FencedLockModel::step(ModelState state, const Command& command) {
  const State now = states_[state];
  if (command.kind == Kind::refused) return state;
  if (command.kind == Kind::release) {
    if (now.owner != command.owner) return is_idempotent_ ? std::optional(state) : std::nullopt;
    return number_of({nobody, now.last_token, is_idempotent_ ? now.owner : nobody});
  }
  const bool is_repeated =
      is_idempotent_ && (now.owner == command.owner || now.last_owner == command.owner);
  if (now.owner != nobody && !is_repeated) return std::nullopt;
  switch (command.kind) {
    case Kind::acquire:
      if (command.token < now.last_token || (command.token == now.last_token && !is_repeated)) {
        return std::nullopt;
      }
      return number_of({command.owner, command.token});
    case Kind::acquire_unknown: {
      const bool keeps_token =
          is_repeated || now.last_token == std::numeric_limits<std::int64_t>::max();
      return number_of({command.owner, keeps_token ? now.last_token : now.last_token + 1});
    }
    case Kind::acquire_without_token:
    case Kind::release:
    case Kind::refused:
      break;
  }
  return number_of({command.owner, now.last_token});
}

std::string FencedLockModel::refusal(ModelState state, const Command& command) const {
  const std::string who = words_for(owners_.value_of(command.owner));
  if (command.kind == Kind::refused) return "a refusal is always legal";
  if (command.kind == Kind::release) {
    return fmt::format("{}, and a release by {} succeeded", describe(state), who);
  }
  if (states_[state].owner == nobody && command.kind == Kind::acquire) {
    return fmt::format("{}, and {} was given token {}", describe(state), who, command.token);
  }
  return fmt::format("{}, and an acquire by {} succeeded", describe(state), who);
}

std::string FencedLockModel::describe(ModelState state) const {
  const State& now = states_[state];
  std::string text =
      now.owner == nobody
          ? std::string("the lock is free")
          : fmt::format("{} holds the lock",
                        words_for(owners_.value_of(static_cast<ModelState>(now.owner))));
  if (now.last_token != std::numeric_limits<std::int64_t>::min()) {
    text += fmt::format(", the last token was {}", now.last_token);
  }
  return text;
}

}  // namespace faultrig
