// Several registers read and written together: txn [["r", k, nil], ["w", k, v], ...] -> the same
// with the reads filled in. Each transaction takes effect at one instant (so a history that is
// linearizable here is strictly serializable); a read sees the writes before it in its transaction.
// Whatever the operation is called, the list makes it a transaction; some tools give no name.
//
// A response that does not match its request (micro_operation.hpp) is a bug in the client or in the
// system. The requested writes count as done, since they were acknowledged, and the reads are
// ignored. Such a response is not a violation by itself, but `complaint()` reports it.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

class MultiRegisterModel : public AccumulatingModel {
 public:
  struct Command {
    std::uint32_t transaction;
    friend bool operator==(const Command&, const Command&) = default;
  };

  // `initial` is nil, or a map from key to value. Missing keys hold nil.
  explicit MultiRegisterModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command& command) const { return !transactions_[command.transaction].writes; }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Returns a message about the responses that do not match their requests, or an empty string if
  // all match. Call it after compiling all operations.
  std::string complaint() const;
  // Returns one part for each interned number; only those of keys are ever accessed.
  ObjectParts parts() const;
  // Appends to `accesses`, for each key of the transaction, the value that it read before writing
  // and the last one that it wrote. Inconsistent reads get a value that nothing writes.
  void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const;
  // Returns the interned value that the register with the interned key `part` holds in this state.
  std::int64_t part_in(ModelState state, std::uint32_t part) const {
    return value_in(states_.content(state), part);
  }
  std::size_t bytes() const { return values_.bytes() + states_.bytes(); }

 private:
  struct Access {
    bool is_write;
    std::uint32_t key;
    std::uint32_t value;
    friend auto operator<=>(const Access&, const Access&) = default;
  };
  struct Transaction {
    std::vector<Access> accesses;
    bool writes;
  };
  // Parses a transaction into reads and writes of interned keys and values. Reads are left out
  // unless an ok response matches the request. Throws ModelMismatch if the request is malformed.
  std::vector<Access> accesses_of(const Operation& operation);
  // Returns whether an ok response lists the request's steps. Records a mismatch for `complaint`.
  bool is_answered(const Operation& operation, const Value& request);
  // Returns the key's interned value in a sequence of keys and values; that of nil if it is absent.
  std::uint32_t value_in(const SequenceTable::Sequence& registers, std::uint32_t key) const;

  ValueTable values_;     // interns both keys and values; nil is number 0
  SequenceTable states_;  // key, value, key, value ... in order of key, nil left out
  std::vector<Transaction> transactions_;
  std::map<std::vector<Access>, std::uint32_t> known_;  // indices into transactions_
  std::string first_complaint_;
  std::size_t complaints_ = 0;
  ModelState initial_;
};

static_assert(Model<MultiRegisterModel>);

}  // namespace faultrig
