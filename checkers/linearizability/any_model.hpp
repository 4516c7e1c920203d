// A model that is chosen at run time; checkers/models/model.hpp says what each function means.
//
// All linearizability algorithms use this type, so they are compiled once and not for each model. A
// command is packed into machine words that only its model can interpret (model_behind.hpp). Cost:
// one virtual call for each step, a few nanoseconds.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// Models that fast/ has a procedure for.
enum class CollectionKind { none, fifo_queue, stack, unordered_queue, list, set };

class AnyModel {
 public:
  struct Command {
    std::array<std::uint64_t, 2> words;
    friend bool operator==(const Command&, const Command&) = default;
  };

  virtual ~AnyModel() = default;
  // Translates an operation into the command that `step` takes. Throws ModelMismatch if the model
  // does not support it.
  virtual Command compile(const Operation& operation) = 0;
  virtual ModelState initial() const = 0;
  // Returns the state after the command, or nullopt if the command is illegal in this state.
  virtual std::optional<ModelState> step(ModelState state, const Command& command) = 0;
  // Like `step`, for a model whose transitions depend on real time. The operation began at
  // `invoked_at`, and some unplaced operation ends at `deadline`. Other models ignore both.
  virtual std::optional<ModelState> step_within(ModelState state, const Command& command,
                                                std::int64_t invoked_at, std::int64_t deadline) = 0;
  // Returns whether `step_within` treats equal commands differently depending on `invoked_at`.
  virtual bool cares_when() const = 0;
  // Returns whether the command never changes the state.
  virtual bool is_pure(const Command& command) const = 0;
  // Returns whether the command is a blind write: legal in every state, with the same next state.
  virtual bool is_blind(const Command& command) const = 0;
  // Returns whether the state is always the last value written, or the initial one.
  virtual bool remembers_only_last_write() const = 0;
  // Returns the only state in which the command is legal; nullopt if the model names none.
  virtual std::optional<ModelState> observed(const Command& command) const = 0;
  // Returns the state after a mutation if that is always the same, and nullopt otherwise.
  virtual std::optional<ModelState> written(const Command& command) const = 0;
  // Returns the interned number of the collection element that the command concerns. Returns
  // nullopt if it has none, or if shrinking may not drop that element's operations.
  virtual std::optional<std::uint32_t> element(const Command& command) const = 0;
  // Returns a message that explains why `step` rejects the command in this state.
  virtual std::string refusal(ModelState state, const Command& command) const = 0;
  virtual std::string describe(ModelState state) const = 0;
  virtual std::size_t bytes() const = 0;

  // For a cas that reported a mismatch, returns the one state in which it is impossible.
  virtual std::optional<ModelState> excluded(const Command& command) const = 0;
  // For an append to a register, returns the interned number of the suffix.
  virtual std::optional<ModelState> appended(const Command& command) const = 0;
  // Returns the value behind a state or a result of `appended`; nil if the model has no appends.
  virtual const Value& value_of(ModelState state) const = 0;
  // Returns a message about responses that could be checked only in part, or an empty string. Call
  // it after compiling all commands.
  virtual std::string complaint() const = 0;

  // Returns the object's independent parts (see PartAccess). Call it after compiling all commands.
  virtual ObjectParts parts() const = 0;
  // Appends to `accesses` what the command does to each part.
  virtual void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const = 0;
  // Returns the value of one part in a state, or 0 if the model does not provide it.
  virtual std::int64_t part_in(ModelState state, std::uint32_t part) const = 0;

  virtual CollectionKind collection() const = 0;
  // Returns whether a collection is initially empty.
  virtual bool starts_empty() const = 0;
  // Returns the interned numbers of the values that a collection holds in this state. The span is
  // valid until the next call of `step` or `compile`.
  virtual std::span<const std::uint32_t> contents(ModelState state) const = 0;
  // Converts a command on a collection. The caller must fill in the times.
  virtual CollectionOperation as_collection(const Command& command) const = 0;
};

// Creates a model. Throws ModelMismatch for an initial value that the model cannot have.
using ModelMaker = std::unique_ptr<AnyModel> (*)(const std::string& name, const Value& initial);

// Makes models of one kind.
struct ModelFactory {
  std::string name;  // the model's name, or the file of a scripted model
  Value initial;
  ModelMaker make;

  // Returns a new instance of the model.
  std::unique_ptr<AnyModel> fresh() const { return make(name, initial); }
};

}  // namespace faultrig
