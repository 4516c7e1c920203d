#include "checkers/models/lock_call.hpp"

#include <string>

#include "checkers/models/model.hpp"

namespace faultrig {
namespace {

// One spelling for try_lock, try-lock and tryLock.
std::string plain(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    const bool is_capital = c >= 'A' && c <= 'Z';
    if (c != '_' && c != '-') letters += is_capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return letters;
}

}  // namespace

LockCall lock_call_of(const Operation& operation, std::string_view model) {
  const std::string name = plain(operation.f);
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
