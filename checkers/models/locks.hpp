// The models of locks and semaphores. Each is implemented in the .cpp file named after it, and the
// functions that they share are in lock_call.cpp.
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

// What an operation on a lock or semaphore did. A call that returned `false` is `refused`. Like a
// failure, that says nothing about the lock: it may have been held or contended, or the call may
// have timed out.
enum class LockCall : std::uint8_t { acquire, release, refused };

// Classifies an operation named acquire, lock, try_acquire, tryLock, release or unlock. Throws
// ModelMismatch for any other.
LockCall lock_call_of(const Operation& operation, std::string_view model);
// Like `lock_call_of`, but any other operation counts as refused: it says nothing about the lock.
LockCall lock_call_or_refused(const Operation& operation);

// Returns on whose behalf the call was made: its input, or its process if the input is nil.
Value lock_owner_of(const Operation& operation);

// A lock without an owner: acquire needs it free, and release needs it held. An acquire with an
// unknown outcome may have taken it, and a refused one did not.
class MutexModel : public AccumulatingModel {
 public:
  struct Command {
    LockCall call;
    friend bool operator==(const Command&, const Command&) = default;
  };

  // `initial` is nil or false for a free lock, and true for a held one.
  explicit MutexModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command) const;
  bool is_pure(const Command& command) const { return command.call == LockCall::refused; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return 0; }

 private:
  ModelState initial_;
};

static_assert(Model<MutexModel>);

// A lock that its owner (see `lock_owner_of`) may acquire again, and must release as many times. A
// refused call has no effect.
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
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return owners_.bytes() + states_.bytes(); }

 private:
  ValueTable owners_;
  SequenceTable states_;  // empty if free, or else the owner and the hold count
  ModelState initial_;
};

static_assert(Model<ReentrantLockModel>);

// A lock that returns a larger fencing token with each acquire, so that the guarded resource can
// reject a holder that was presumed dead: acquire -> token (nil is not checked); release. Only the
// owner (see `lock_owner_of`) can release it.
//
// An acquire with an unknown outcome may have received a token. The model assumes the next integer,
// which constrains the other operations least. A refused call has no effect.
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
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return owners_.bytes() + states_.size() * 96; }

 protected:
  bool is_idempotent_ = false;

 private:
  static constexpr std::int64_t nobody = -1;
  struct State {
    std::int64_t owner;  // a number from owners_, or `nobody`
    std::int64_t last_token;
    std::int64_t last_owner = nobody;  // set only while an idempotent lock is free
    friend auto operator<=>(const State&, const State&) = default;
  };
  ModelState number_of(const State& state);

  ValueTable owners_;
  std::map<State, ModelState> numbers_;
  std::vector<State> states_;
};

static_assert(Model<FencedLockModel>);

// A fenced lock on which a release by a client that does not hold it succeeds and changes nothing.
// The holder may acquire it again and keep its token. So may the last holder, since a reentrant
// lock takes as many releases as acquires.
class IdempotentFencedLockModel : public FencedLockModel {
 public:
  explicit IdempotentFencedLockModel(const Value& initial) : FencedLockModel(initial) {
    is_idempotent_ = true;
  }
};

static_assert(Model<IdempotentFencedLockModel>);

// A semaphore: acquire n takes n permits, and release n returns them (nil means 1). A release that
// would leave more free permits than at the start is illegal. A refused call has no effect.
class SemaphoreModel : public AccumulatingModel {
 public:
  struct Command {
    LockCall call;
    std::int64_t permits;  // at least 1
    friend bool operator==(const Command&, const Command&) = default;
  };

  // `initial` is the number of permits, at most 1,000,000; nil means 1.
  explicit SemaphoreModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return permits_; }
  // Returns the number of free permits after the command, given that `state` are free. Returns
  // nullopt if it acquires more than are free, or releases more than are held.
  std::optional<ModelState> step(ModelState state, const Command& command) const;
  bool is_pure(const Command& command) const { return command.call == LockCall::refused; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return 0; }

 private:
  ModelState permits_ = 1;
};

static_assert(Model<SemaphoreModel>);

}  // namespace faultrig
