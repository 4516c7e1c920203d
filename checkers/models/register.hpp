// One register: read, write, and for cas-register compare-and-set (input [from, to]).
//
// An ok cas found `from` and wrote `to`. If its output is `false`, it found another value instead,
// and that claim is checked too. Failed operations are not checked, so a cas that failed because of
// a mismatch is treated like one that was rejected. A read of nil counts as a read of the initial
// value, since that is how stores report a key that was never written.
#pragma once

#include <optional>
#include <string>

#include "checkers/models/model.hpp"

namespace faultrig {

class CasRegisterModel {
 public:
  enum class Kind : std::uint8_t { read, write, cas, mismatch };
  struct Command {
    Kind kind;
    ModelState expected;  // read, cas: the state it needs; mismatch: the one it did not see
    ModelState desired;   // write, cas: the state it leaves
    friend bool operator==(const Command&, const Command&) = default;
  };

  explicit CasRegisterModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command) const {
    if (command.kind == Kind::write) return command.desired;
    if (command.kind == Kind::mismatch) {
      return state != command.expected ? std::optional(state) : std::nullopt;
    }
    if (state != command.expected) return std::nullopt;
    return command.kind == Kind::read ? state : command.desired;
  }
  bool is_pure(const Command& command) const {
    return command.kind == Kind::read || command.kind == Kind::mismatch ||
           (command.kind == Kind::cas && command.expected == command.desired);
  }
  bool is_blind(const Command& command) const { return command.kind == Kind::write; }
  bool remembers_only_last_write() const { return true; }
  // Returns the value that a read or a successful cas must find; nullopt for other commands.
  std::optional<ModelState> observed(const Command& command) const;
  // Returns the value that a write or a successful cas leaves; nullopt for other commands.
  std::optional<ModelState> written(const Command& command) const;
  // For a cas that reported a mismatch, returns the one state in which it is impossible.
  std::optional<ModelState> excluded(const Command& command) const;
  // Always returns nullopt, since this model is not a collection of independent elements.
  std::optional<std::uint32_t> element(const Command&) const { return std::nullopt; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return values_.bytes(); }

 protected:
  // Interns a value. Nil maps to the initial state, even as the argument of a write or cas.
  ModelState number_of(const Value& value);

 private:
  ValueTable values_;
  ModelState initial_;
};

// A register with only read and write. A cas in its history causes a ModelMismatch.
class RegisterModel : public CasRegisterModel {
 public:
  using CasRegisterModel::CasRegisterModel;
  Command compile(const Operation& operation);
};

static_assert(Model<CasRegisterModel> && Model<RegisterModel>);

}  // namespace faultrig
