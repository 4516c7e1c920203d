#include "checkers/models/locks.hpp"

#include <string>

#include "checkers/history/short_text.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

LockCall lock_call_of(const Operation& operation, std::string_view model) {
  const std::string name = loosely_spelled(operation.f);
  const bool is_acquire =
      name == "acquire" || name == "lock" || name == "tryacquire" || name == "trylock";
  if (!is_acquire && name != "release" && name != "unlock") {
    refuse_operation(operation, model, "acquire and release");
  }
  const bool said_no = operation.outcome == Outcome::ok && operation.output == Value(false);
  if (said_no) return LockCall::refused;
  return is_acquire ? LockCall::acquire : LockCall::release;
}

LockCall lock_call_or_refused(const Operation& operation) {
  try {
    return lock_call_of(operation, "lock");
  } catch (const ModelMismatch&) {
    return LockCall::refused;
  }
}

Value lock_owner_of(const Operation& operation) {
  return operation.input.is_nil() ? Value(operation.process) : operation.input;
}

}  // namespace faultrig
