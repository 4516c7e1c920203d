// A bank: transfer {from, to, amount}; read -> {account: balance}, of all accounts at once, or a
// list of the balances of accounts 0, 1, 2 and so on. A transfer that was reported as done is taken
// as done, whatever the balance: whether accounts may be overdrawn is the bank's own rule.
//
// Where the initial balances are not given (nil), the first read in an order tells them: until then
// a state is what was moved.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/models/model.hpp"

namespace faultrig {

class BankModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { transfer, read, unknown_read };
  struct Command {
    Kind kind;
    std::uint32_t what;  // a number of transfers_; of a read the state it saw
    friend bool operator==(const Command&, const Command&) = default;
  };

  // nil, or a map of balances (integers) by account.
  explicit BankModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  // A read may tell the initial balances, and then it changes what is known.
  bool is_pure(const Command& command) const {
    return command.kind == Kind::unknown_read || (command.kind == Kind::read && !starts_unknown_);
  }
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // One part for each account; none where the initial balances are not given.
  ObjectParts parts() const;
  void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const;
  std::size_t bytes() const { return bytes_ + transfers_.size() * 80; }

 private:
  // Whether the balances are known (else: what was moved), then those of all accounts by number.
  // Zeros at the end are left out: a store may or may not list an account with nothing on it.
  using State = std::vector<std::int64_t>;
  struct Hash {
    std::size_t operator()(const State& state) const;
  };
  struct Transfer {
    std::uint32_t from;
    std::uint32_t to;
    std::int64_t amount;
    auto operator<=>(const Transfer&) const = default;
  };
  ModelState number_of(State state);
  ModelState state_showing(const Value::Map& balances);
  static std::int64_t& balance_in(State& state, std::uint32_t account);
  Value balances_of(ModelState state) const;

  ValueTable accounts_;
  std::unordered_map<State, ModelState, Hash> numbers_;
  std::vector<const State*> states_;  // keys of numbers_, whose addresses are stable
  std::size_t bytes_ = 0;
  std::vector<Transfer> transfers_;
  std::map<Transfer, std::uint32_t> known_;  // to their numbers
  ModelState initial_;
  bool starts_unknown_;
};

static_assert(Model<BankModel>);

}  // namespace faultrig
