// A set: add v; remove v; contains v -> boolean; read -> all that it holds, as a list in any order.
//
// Elements are independent, except in a read of the whole set. In a history without such reads, all
// operations on one element can be dropped together.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

class SetModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { add, remove, contains, lacks, read };
  struct Command {
    Kind kind;
    std::uint32_t argument;  // the element, or for a read the state it saw
    friend bool operator==(const Command&, const Command&) = default;
  };

  // `initial` is a list, or nil for an empty set.
  explicit SetModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const {
    return command.kind != Kind::add && command.kind != Kind::remove;
  }
  // Returns the state that a read of the whole set saw; nullopt for other commands.
  std::optional<ModelState> observed(const Command& command) const;
  // Returns the interned element that the command concerns. Returns nullopt for every command if
  // the history has a read of the whole set.
  std::optional<std::uint32_t> element(const Command& command) const;
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Returns one part for each value, which is 1 while the set contains the value and 0 otherwise.
  ObjectParts parts() const;
  // Appends to `accesses` the membership (1 or 0) that the command writes or sees. A read of the
  // whole set sees that of every known value.
  void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const;
  // Returns 1 if the set contains the interned value `part` in this state, and 0 otherwise.
  std::int64_t part_in(ModelState state, std::uint32_t part) const {
    return states_.holds_sorted(state, part) ? 1 : 0;
  }
  // Returns the interned numbers of the values in a state.
  const SequenceTable::Sequence& content(ModelState state) const { return states_.content(state); }
  std::size_t bytes() const { return values_.bytes() + states_.bytes(); }

 private:
  // Interns the set with the elements of this list, and returns its state. Nil is the empty set.
  ModelState state_of(const Value& items);
  // Formats a state for messages: "{1, 2}".
  std::string words_of(ModelState state) const;

  ValueTable values_;
  SequenceTable states_;  // sorted, each value once
  ModelState initial_;
  bool has_whole_reads_ = false;
};

static_assert(Model<SetModel>);

}  // namespace faultrig
