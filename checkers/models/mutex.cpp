#include "checkers/models/locks.hpp"

#include <fmt/format.h>

namespace faultrig {
namespace {

constexpr ModelState unlocked = 0;
constexpr ModelState held = 1;

}  // namespace

MutexModel::MutexModel(const Value& initial) : initial_(unlocked) {
  if (initial.is_nil()) return;
  if (initial.kind() != Value::Kind::boolean) {
    throw ModelMismatch(fmt::format("a mutex starts free (nil, false) or held (true), not as {}",
                                    initial.to_string()));
  }
  initial_ = initial.as_boolean() ? held : unlocked;
}

MutexModel::Command MutexModel::compile(const Operation& operation) {
  return {lock_call_of(operation, "mutex")};
}

std::optional<ModelState> MutexModel::step(ModelState state, const Command& command) const {
  switch (command.call) {
    case LockCall::acquire:
      return state == unlocked ? std::optional(held) : std::nullopt;
    case LockCall::release:
      return state == held ? std::optional(unlocked) : std::nullopt;
    case LockCall::refused:
      break;
  }
  return state;
}

std::string MutexModel::refusal(ModelState state, const Command& command) const {
  if (command.call == LockCall::refused) return "a refusal is always legal";
  return fmt::format("{}, {} succeeded", describe(state),
                     command.call == LockCall::acquire ? "and an acquire" : "and a release");
}

std::string MutexModel::describe(ModelState state) const {
  return state == held ? "the lock is held" : "the lock is free";
}

}  // namespace faultrig
