// A key-value map, checked one key at a time (linearizability is local: Herlihy and Wing 1990,
// theorem 1): get, put, append (to a string or a list), cas ([from, to]) and delete. Read and write
// are aliases of get and put. An absent key is nil.
#pragma once

#include <optional>
#include <string>

#include "checkers/models/model.hpp"

namespace faultrig {

class KvMapModel {
 public:
  enum class Kind : std::uint8_t { get, put, append, cas, mismatch };
  struct Command {
    Kind kind;
    ModelState expected;  // get, cas: the value it needs; mismatch: the one it did not see
    ModelState desired;   // put, cas: the value it leaves; append: the value it adds
    friend bool operator==(const Command&, const Command&) = default;
  };

  explicit KvMapModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const {
    return command.kind == Kind::get || command.kind == Kind::mismatch ||
           (command.kind == Kind::cas && command.expected == command.desired);
  }
  bool is_blind(const Command& command) const { return command.kind == Kind::put; }
  bool remembers_only_last_write() const { return !appends_; }
  // Returns the value that a get or a successful cas must find; nullopt for other commands.
  std::optional<ModelState> observed(const Command& command) const;
  // Returns the value that a put or a successful cas leaves; nullopt for others, including appends.
  std::optional<ModelState> written(const Command& command) const;
  // For a cas that reported a mismatch, returns the one state in which it is impossible.
  std::optional<ModelState> excluded(const Command& command) const;
  // For an append, returns the interned number of the suffix.
  std::optional<ModelState> appended(const Command& command) const {
    return command.kind == Kind::append ? std::optional(command.desired) : std::nullopt;
  }
  const Value& value_of(ModelState state) const { return values_.value_of(state); }
  // Always returns nullopt, since this model is not a collection of independent elements.
  std::optional<std::uint32_t> element(const Command&) const { return std::nullopt; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return values_.bytes() + appended_.size() * 40; }

 private:
  // Returns the state after appending the interned value `suffix`. Results are cached.
  ModelState append(ModelState state, ModelState suffix);

  ValueTable values_;
  std::unordered_map<std::uint64_t, ModelState> appended_;  // (state, suffix) -> state
  ModelState initial_;
  bool appends_ = false;
};

static_assert(Model<KvMapModel>);

}  // namespace faultrig
