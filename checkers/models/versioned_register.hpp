// A register whose version counts its updates. It starts at version 0.
//
//   read                          -> [version, value]; nil or [nil, nil] if it was never written
//   write [nil, value]            -> [version, value], the version that the write created
//   cas   [nil, [from, to]]       -> [version, [from, to]]
//   put   [expected version, value]; the result `false` says that the version was another one, and
//                                    "absent" that it was 0 and another one was expected
//
// A nil version in a result claims nothing. Sources: the VersionedRegister of jepsen-io/etcd, and
// the key-value server of MIT 6.5840 since 2025.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

class VersionedRegisterModel : public AccumulatingModel {
 public:
  // What an operation requires of the state, and what it writes.
  struct Access {
    std::optional<std::int64_t> version;      // the version that it must find, if any
    std::optional<std::int64_t> not_version;  // the one version at which it cannot happen
    std::optional<ModelState> value;          // the value that it must find, if any
    std::optional<ModelState> written;
    friend auto operator<=>(const Access&, const Access&) = default;
  };
  struct Command {
    std::uint32_t access;
    friend bool operator==(const Command&, const Command&) = default;
  };

  explicit VersionedRegisterModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return 0; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const { return !access_of(command).written; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return values_.bytes() + (states_.size() + accesses_.size()) * 128; }

  const Access& access_of(const Command& command) const { return accesses_[command.access]; }
  // Returns the value behind an interned number in an Access.
  const Value& value_named(ModelState value) const { return values_.value_of(value); }

 private:
  using State = std::pair<std::int64_t, ModelState>;  // version and value

  // Returns the version and value that a read must find; one that is not ok requires nothing.
  // Throws ModelMismatch for a malformed result.
  Access read_access(const Operation& operation);
  // Returns what a write, cas or put must find, and the value that it writes, if any. Throws
  // ModelMismatch for a malformed argument or result.
  Access update_access(const Operation& operation);
  ModelState number_of(const State& state);

  ValueTable values_;
  std::map<State, ModelState> state_numbers_;
  std::vector<State> states_;
  std::map<Access, std::uint32_t> access_numbers_;
  std::vector<Access> accesses_;
};

static_assert(Model<VersionedRegisterModel>);

// Returns whether the history looks like Jepsen's etcd test: each invocation is [nil, value].
bool has_version_pairs(const History& history);

}  // namespace faultrig
