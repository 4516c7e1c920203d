// A list that only grows: append v; read -> the whole list.
//
// A read shows everything that was appended before it, so an append can be dropped from a
// counterexample only if its value is also removed from the reads
// (linearizability/element_core.hpp).
#pragma once

#include <optional>
#include <string>

#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

class ListModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { append, read };
  struct Command {
    Kind kind;
    std::uint32_t argument;  // append: the value; read: the state it saw
    friend bool operator==(const Command&, const Command&) = default;
  };

  // `initial` is a list, or nil for an empty one.
  explicit ListModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }  // the list that the constructor was given
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const { return command.kind == Kind::read; }
  // Returns the state that a read saw; nullopt for an append.
  std::optional<ModelState> observed(const Command& command) const;
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Returns the interned numbers of the values in a state.
  const SequenceTable::Sequence& content(ModelState state) const { return states_.content(state); }
  std::size_t bytes() const { return values_.bytes() + states_.bytes(); }

 private:
  // Formats a state for messages: "[1, 2]".
  std::string words_of(ModelState state) const;

  ValueTable values_;
  SequenceTable states_;
  ModelState initial_;
};

static_assert(Model<ListModel>);

}  // namespace faultrig
