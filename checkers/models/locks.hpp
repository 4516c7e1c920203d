// The models of locks and semaphores.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

// What the models of locks and semaphores share: how their operations are called, and calls that
// may say no.
//
// acquire, lock, try_acquire, tryLock ...: an answer of `false` says that the caller did not get
// it. That claims nothing of the lock, like a failure: who tries may be told no because it is held,
// or because somebody else tries, or because it took too long.
// Implemented in lock_call.cpp.

enum class LockCall : std::uint8_t { acquire, release, refused };

// Throws ModelMismatch for what is neither an acquire nor a release.
LockCall lock_call_of(const Operation& operation, std::string_view model);
// The same, but any other operation counts as refused, since it says nothing about the lock.
LockCall lock_call_or_refused(const Operation& operation);

// Whose call it is: the input where there is one, else the process.
Value lock_owner_of(const Operation& operation);

// A lock that does not care whose it is: acquire needs it free, release needs it held. An acquire
// with unknown outcome may have taken it; one that was told no did not.
// Implemented in mutex.cpp.

class MutexModel : public AccumulatingModel {
 public:
  struct Command {
    LockCall call;
    friend bool operator==(const Command&, const Command&) = default;
  };

  // nil or false for free, true for held.
  explicit MutexModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command) const;
  bool is_pure(const Command& command) const { return command.call == LockCall::refused; }
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return 0; }

 private:
  ModelState initial_;
};

static_assert(Model<MutexModel>);

// A lock that its owner may take again, and frees with as many releases: acquire, release. The
// owner is the input where there is one, else the process. A refused call did nothing.
// Implemented in reentrant_lock.cpp.

class ReentrantLockModel : public AccumulatingModel {
 public:
  struct Command {
    LockCall call;
    std::uint32_t owner;
    friend bool operator==(const Command&, const Command&) = default;
  };

  // Starts free: `initial` must be nil.
  explicit ReentrantLockModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const { return command.call == LockCall::refused; }
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return owners_.bytes() + states_.bytes(); }

 private:
  ValueTable owners_;
  SequenceTable states_;  // empty, or the owner and how often
  ModelState initial_;
};

static_assert(Model<ReentrantLockModel>);

// A lock that gives a fence token with each acquire, larger than all before, so that what it guards
// can refuse a holder that was thought dead: acquire -> token (nil: no claim), release. The owner
// is the input where there is one, else the process; only the owner can release.
//
// An acquire with unknown outcome may have been given a token: at least the next integer, which is
// what constrains the others least. A refused call did nothing.
// Implemented in fenced_lock.cpp.

class FencedLockModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t {
    acquire,
    acquire_without_token,
    acquire_unknown,
    release,
    refused
  };
  struct Command {
    Kind kind;
    std::uint32_t owner;
    std::int64_t token;
    friend bool operator==(const Command&, const Command&) = default;
  };

  // Starts free; `initial` is the last token given, nil for none.
  explicit FencedLockModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return 0; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const { return command.kind == Kind::refused; }
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return owners_.bytes() + states_.size() * 96; }

 protected:
  bool is_idempotent_ = false;

 private:
  static constexpr std::int64_t nobody = -1;
  struct State {
    std::int64_t owner;  // a number of owners_, or nobody
    std::int64_t last_token;
    std::int64_t last_owner = nobody;  // only of a free lock that is idempotent
    friend auto operator<=>(const State&, const State&) = default;
  };
  ModelState number_of(const State& state);

  ValueTable owners_;
  std::map<State, ModelState> numbers_;
  std::vector<State> states_;
};

static_assert(Model<FencedLockModel>);

// The same, but a release by a client that does not hold the lock succeeds and changes nothing. The
// holder may acquire it again and keep its token. So may the last holder, since a reentrant lock
// takes as many releases as acquires.
class IdempotentFencedLockModel : public FencedLockModel {
 public:
  explicit IdempotentFencedLockModel(const Value& initial) : FencedLockModel(initial) {
    is_idempotent_ = true;
  }
};

static_assert(Model<IdempotentFencedLockModel>);

// A semaphore: acquire n takes n permits, release n gives them back (nil is 1). There are never
// more free permits than at the start: a release of what nobody holds is refused. A refused call
// took none.
// Implemented in semaphore.cpp.

class SemaphoreModel : public AccumulatingModel {
 public:
  struct Command {
    LockCall call;
    std::int64_t permits;  // at least 1
    friend bool operator==(const Command&, const Command&) = default;
  };

  // The number of permits, at most 1,000,000; nil is 1.
  explicit SemaphoreModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return permits_; }
  // A state is the number of free permits.
  std::optional<ModelState> step(ModelState state, const Command& command) const;
  bool is_pure(const Command& command) const { return command.call == LockCall::refused; }
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return 0; }

 private:
  ModelState permits_ = 1;
};

static_assert(Model<SemaphoreModel>);

}  // namespace faultrig
