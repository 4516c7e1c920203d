// What the models of locks and semaphores share: how their operations are called, and calls that
// may say no.
//
// acquire, lock, try_acquire, tryLock ...: an answer of `false` says that the caller did not get
// it. That claims nothing of the lock, like a failure: who tries may be told no because it is held,
// or because somebody else tries, or because it took too long.
#pragma once

#include <cstdint>
#include <string_view>

#include "checkers/history/operation.hpp"

namespace faultrig {

enum class LockCall : std::uint8_t { acquire, release, refused };

// Throws ModelMismatch for what is neither an acquire nor a release.
LockCall lock_call_of(const Operation& operation, std::string_view model);
// The same, but any other operation counts as refused, since it says nothing about the lock.
LockCall lock_call_or_refused(const Operation& operation);

// Whose call it is: the input where there is one, else the process.
Value lock_owner_of(const Operation& operation);

}  // namespace faultrig
