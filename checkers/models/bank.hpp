// The model of a bank: transfer {from, to, amount}; read -> {account: balance} for all accounts, or
// a list of the balances of accounts 0, 1, 2 and so on. An acknowledged transfer always applies,
// whatever the balance, since it is up to the bank whether accounts may be overdrawn.
//
// If the initial balances are not given (nil), the first read in a linearization determines them.
// Until then, the state holds the net amount transferred to each account.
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
    std::uint32_t what;  // transfer: an index into transfers_; read: the state it saw
    friend bool operator==(const Command&, const Command&) = default;
  };

  // `initial` is nil, or a map from account to integer balance.
  explicit BankModel(const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  // Returns whether the command never changes the state. A read that may determine the initial
  // balances changes the state, so it is not pure.
  bool is_pure(const Command& command) const {
    return command.kind == Kind::unknown_read || (command.kind == Kind::read && !starts_unknown_);
  }
  // Returns a message that explains why `step` rejects the command in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  // Returns one part for each account, or none if the initial balances are not given.
  ObjectParts parts() const;
  // Appends to `accesses` what a transfer adds to each of its accounts, or each balance a read saw.
  void add_accesses(const Command& command, std::vector<PartAccess>& accesses) const;
  std::size_t bytes() const { return bytes_ + transfers_.size() * 80; }

 private:
  // The first item says whether the balances are known. The rest are the balances, or else the net
  // transfers, by account number. Trailing zeros are dropped, since a store may omit empty
  // accounts.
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
  // Drops trailing zero balances and returns the state's number, assigning one if it is new.
  ModelState number_of(State state);
  // Returns the state with exactly these balances, interning it and any new accounts.
  ModelState state_showing(const Value::Map& balances);
  // Returns the account's entry, padding the state with zeros if necessary.
  static std::int64_t& balance_in(State& state, std::uint32_t account);
  // Returns the state's nonzero balances as a map by account name.
  Value balances_of(ModelState state) const;

  ValueTable accounts_;
  std::unordered_map<State, ModelState, Hash> numbers_;
  std::vector<const State*> states_;  // keys of numbers_, whose addresses are stable
  std::size_t bytes_ = 0;
  std::vector<Transfer> transfers_;
  std::map<Transfer, std::uint32_t> known_;  // each transfer's index in transfers_
  ModelState initial_;
  bool starts_unknown_;
};

static_assert(Model<BankModel>);

}  // namespace faultrig
