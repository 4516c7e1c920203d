// Finds transfers that a bank has lost or applied twice, which leave its total intact.
//
// The final balances must follow from the first ones: each acknowledged transfer counts, and each
// with an unknown outcome may count. Only reads before the first transfer and reads that are marked
// as final can prove a loss, so stale snapshots are allowed. Each account is bounded by itself, so
// this is weaker than linearizability. Cost: linear in the operations, plus pairs of accounts for
// each different final read.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "checkers/checker.hpp"

namespace faultrig {

// Tracks how much money has certainly or possibly moved between each pair of accounts.
class Ledger {
 public:
  // Records the balances of a read. The last ones before the first transfer are the initial ones.
  void note_read(const Value& balances);
  // Records the invocation of a transfer {from, to, amount}, which may take effect from now on.
  void note_sent(const Value& transfer);
  // Makes a sent transfer certain if it is ok, and cancels it if it failed; an info stays possible.
  void note_outcome(const Value& transfer, Outcome outcome,
                    const std::optional<std::string>& error = {});

  bool has_initial_balances() const { return initial_.has_value(); }
  // Returns the least that the account holds once every acknowledged transfer has taken effect.
  std::int64_t min_balance(std::int64_t account) const;
  // Returns whether transfers with unknown outcomes add up to a quarter of all money. Too little is
  // then certain to choose transfers that have funds.
  bool has_lost_track() const;
  // Returns whether the bank may have acknowledged and ignored transfers without funds, as some do.
  // That is ruled out if it has declined a transfer for lack of funds, or no source could have
  // fallen below 20 times the largest amount so far.
  bool may_have_ignored_some() const;
  // Returns a copy in which an acknowledged transfer is certain only if the last two different
  // reads before it showed ample funds. Most others are too, if frequent reads never showed a
  // shortage. Reads may be stale, so a contradiction in that copy is no proof.
  Ledger with_funded_transfers() const;
  // Returns a copy in which any transfer may have been ignored.
  Ledger with_optional_transfers() const;
  // Returns why the transfers cannot have led to these balances; empty if they can, even if only
  // with all directions reversed, accounts counted from 1, or amounts multiplied by 100. Requires
  // initial balances.
  std::string contradiction(const Value& balances) const;
  // Returns whether these balances are possible only if every transfer went in the opposite
  // direction.
  bool is_reversed(const Value& balances) const;

 private:
  __extension__ using Sum = __int128;
  struct Flow {
    Sum certain = 0, possible = 0;  // `possible` is in addition to `certain`
    Sum unfunded = 0;               // the part of `certain` that may have lacked funds
  };
  // How a bank may understand a transfer's fields.
  struct Interpretation {
    bool is_reversed;
    std::int64_t first_account, scale;
  };
  // Returns the totals moved from the transfer's source to its destination, creating them as zero
  // if necessary.
  Flow& flow_of(const Value& transfer);
  // Describes the account whose balance is furthest from what the transfers allow under this
  // interpretation. Returns an empty string if every balance is possible.
  std::string contradiction(const Value& balances, const Interpretation& reading) const;

  std::optional<Value> initial_;
  std::map<std::pair<std::int64_t, std::int64_t>, Flow> flows_;  // by source and destination
  std::map<std::int64_t, Sum> min_changes_;                      // by account
  Sum unknown_amount_ = 0;
  struct RecentRead {
    Value balances;
    std::map<std::int64_t, Sum> debits = {};  // sent since then, by account
  };
  std::array<RecentRead, 2> recent_reads_;
  std::int64_t snapshots_ = 0, acknowledged_ = 0;  // reads with new balances; transfers
  std::int64_t acknowledged_with_funds_ = 0;       // for which the reads showed funds
  std::int64_t lowest_balance_ = INT64_MAX;        // of any read
  std::int64_t max_amount_ = 0, max_acknowledged_amount_ = 0;
  // Declines that do not name a lack of funds. A limit or a frozen account may be their reason.
  struct {
    std::int64_t count = 0, with_funds = 0, min_amount = INT64_MAX;
  } other_declines_;
  bool has_declined_for_funds_ = false, may_have_lacked_funds_ = false;
};

// Returns whether the bank explicitly declined the transfer, for example for lack of funds.
bool is_declined_transfer(Outcome outcome, const std::optional<std::string>& error);

// Returns whether a transfer that was lost may look like one that was ignored for lack of funds.
bool may_have_ignored_transfers(const History& history);

// Checks the final balances against the transfers. A valid verdict without statistics means that
// the history allowed no check.
class TransfersChecker final : public Checker {
 public:
  static constexpr const char* verdict_name = "transfers";

  // `is_funded`: clients sent only transfers with funds, as long as a ledger could tell.
  explicit TransfersChecker(bool may_overdraw, bool is_funded = false)
      : may_overdraw_(may_overdraw), is_funded_(is_funded) {}
  std::string name() const override { return verdict_name; }
  Verdict check(const History& history, const CheckBudget& budget) const override;

 private:
  bool may_overdraw_, is_funded_;
};

}  // namespace faultrig
