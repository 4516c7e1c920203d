// What a sequential object does: the specification a concurrent history is checked against.
//
// A model compiles operations to small commands once, then steps from state to state. States are
// numbers in the model's own table of values, so that a search keeps millions of configurations as
// flat words; equal numbers are equal states. After Herlihy and Wing 1990, section 2.
// Cost: a step is O(1), or O(size of the value) where a new value is built (append).
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

using ModelState = std::uint32_t;

// The history holds an operation the model does not know, or with an argument it cannot read.
struct ModelMismatch : std::runtime_error {
  using std::runtime_error::runtime_error;
};

template <typename T>
concept Model = requires(T model, const T& constant, ModelState state,
                         const typename T::Command& command, const Operation& operation) {
  { command == command } -> std::convertible_to<bool>;
  // Translates an operation, using only its input if the outcome is unknown. Throws ModelMismatch.
  { model.compile(operation) } -> std::same_as<typename T::Command>;
  { constant.initial() } -> std::same_as<ModelState>;
  // Returns the next state, or nullopt if the command is illegal in this state.
  { model.step(state, command) } -> std::same_as<std::optional<ModelState>>;
  // Returns whether the command never changes the state.
  { constant.is_pure(command) } -> std::same_as<bool>;
  // Returns whether it is a blind write: legal in every state, and always with the same result.
  { constant.is_blind(command) } -> std::same_as<bool>;
  // Returns whether the state is always the last value written, or the initial one. This is false
  // if mutations accumulate.
  { constant.remembers_only_last_write() } -> std::same_as<bool>;
  // Returns the only state in which the command is legal, or nullopt if there are several.
  { constant.observed(command) } -> std::same_as<std::optional<ModelState>>;
  // Returns the state after a mutation if that is always the same, and nullopt otherwise.
  { constant.written(command) } -> std::same_as<std::optional<ModelState>>;
  // Returns the element of a collection that the command concerns. Dropping all commands on one
  // element, and any pure commands, must keep a linearizable history linearizable. Returns nullopt
  // if that does not hold for this model or command. Called only after all commands are compiled.
  { constant.element(command) } -> std::same_as<std::optional<std::uint32_t>>;
  // Returns a message that explains why `step` rejects the command in this state.
  { constant.refusal(state, command) } -> std::same_as<std::string>;
  { constant.describe(state) } -> std::same_as<std::string>;
  { constant.bytes() } -> std::same_as<std::size_t>;
};

// A base class with the defaults for a model whose mutations build on the previous state, such as a
// counter or a queue.
struct AccumulatingModel {
  template <typename Command>
  bool is_blind(const Command&) const {
    return false;
  }
  bool remembers_only_last_write() const { return false; }
  // Returns nullopt: by default, a command does not identify the one state in which it is legal.
  template <typename Command>
  std::optional<ModelState> observed(const Command&) const {
    return std::nullopt;
  }
  // Returns nullopt, since the state after a mutation depends on the state before it.
  template <typename Command>
  std::optional<ModelState> written(const Command&) const {
    return std::nullopt;
  }
  // Returns nullopt: by default, a command does not concern one element of a collection.
  template <typename Command>
  std::optional<std::uint32_t> element(const Command&) const {
    return std::nullopt;
  }
};

// Interns values: maps them to the numbers 0, 1, 2 ... and back.
class ValueTable {
 public:
  // Returns the value's number, and assigns the next one if the value is new.
  ModelState number_of(const Value& value);
  bool holds(const Value& value) const;
  const Value& value_of(ModelState state) const { return values_[state]; }
  std::size_t size() const { return values_.size(); }
  // Returns an estimate of the memory in use.
  std::size_t bytes() const { return bytes_; }

 private:
  // A slot of the hash table.
  struct Place {
    std::uint32_t hash = 0;
    ModelState number = 0;  // the value's number plus 1; 0 marks a free slot
  };
  // Returns the slot that holds the value, or the free slot where it belongs.
  std::size_t place_of(const Value& value, std::uint32_t hash) const;
  void grow();

  std::vector<Place> places_;  // the size is a power of two; at most two thirds are in use
  std::vector<Value> values_;
  std::size_t bytes_ = 0;
};

// Throws ModelMismatch for an unsupported operation. `has` lists the supported ones.
[[noreturn]] void refuse_operation(const Operation& operation, std::string_view model,
                                   std::string_view has);
// Throws ModelMismatch for an invalid argument or result. `takes` says what was expected.
[[noreturn]] void refuse_value(const Operation& operation, std::string_view takes,
                               const Value& value);

// Prefixes the indefinite article: "a set", "an unordered-queue".
std::string with_article(std::string_view name);

// Formats a value for a message, as JSON or as `nil`.
std::string words_for(const Value& value);

// What an operation does to one part of its object, such as an element of a set, an account of a
// bank, or one of several registers.
//
// Parts are independent: what an operation reads and writes in one part depends only on that part.
// So a linearization of the object is also one of each part, and if a part is not linearizable,
// neither is the object (checkers/linearizability/object_parts.hpp).
struct PartAccess {
  std::uint32_t part = 0;
  std::optional<std::int64_t> seen = {};     // the value that it read, if any
  std::optional<std::int64_t> written = {};  // the value that it wrote, if any
  std::int64_t added = 0;                    // the amount that it added, if `written` is empty
};

// The initial value of each part of an object. It is empty if the object cannot be split.
struct ObjectParts {
  std::vector<std::int64_t> initial = {};
  bool are_sums = false;  // whether the parts are only added to, and never overwritten
};

}  // namespace faultrig
