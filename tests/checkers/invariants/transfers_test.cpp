#include "checkers/invariants/transfers.hpp"

#include <gtest/gtest.h>

#include <array>
#include <random>
#include <vector>

namespace faultrig {
namespace {

// A bank of three accounts, and the history of its one client.
class Bank {
 public:
  explicit Bank(std::int64_t extra = 0) : balances_{50 + extra, 30 + extra, 20 + extra} {
    read(Value());
  }

  void transfer(int from, int to, std::int64_t amount, Outcome outcome, int times) {
    balances_.at(static_cast<std::size_t>(from)) -= times * amount;
    balances_.at(static_cast<std::size_t>(to)) += times * amount;
    record(from, to, amount, outcome);
  }
  void record(int from, int to, std::int64_t amount, Outcome outcome,
              const char* error = "precondition-failed") {
    Operation& operation =
        append("transfer", Value::map({{"amount", amount}, {"from", from}, {"to", to}}), outcome);
    if (outcome == Outcome::fail) operation.error = error;
  }
  void move(std::size_t from, std::size_t to, std::int64_t amount) {
    balances_.at(from) -= amount;
    balances_.at(to) += amount;
  }
  std::int64_t balance(int account) const {
    return balances_.at(static_cast<std::size_t>(account));
  }
  void read(const Value& mark = Value("final")) {
    append("read", mark, Outcome::ok).output =
        Value::map({{"0", balances_[0]}, {"1", balances_[1]}, {"2", balances_[2]}});
  }
  Verdict check(bool may_overdraw = true) const {
    return TransfersChecker(may_overdraw).check(history_of(operations_), {});
  }

 private:
  Operation& append(const char* f, Value input, Outcome outcome) {
    Operation& operation = operations_.emplace_back();
    operation.process = static_cast<ProcessId>(operations_.size());
    operation.f = f;
    operation.input = std::move(input);
    operation.outcome = outcome;
    operation.invoked_at = 2 * static_cast<std::int64_t>(operations_.size());
    operation.completed_at = outcome == Outcome::info ? Operation::never : operation.invoked_at + 1;
    return operation;
  }

  std::array<std::int64_t, 3> balances_;
  std::vector<Operation> operations_;
};

TEST(Transfers, a_lost_or_repeated_transfer_is_invalid) {
  for (const int times : {0, 1, 2}) {
    Bank bank;
    bank.transfer(0, 1, 5, Outcome::ok, 1);
    bank.transfer(1, 2, 3, Outcome::ok, times);
    bank.read();
    EXPECT_EQ(bank.check().validity, times == 1 ? Validity::valid : Validity::invalid) << times;
  }
}

TEST(Transfers, the_reason_gives_the_account_and_its_bounds) {
  Bank bank;
  bank.transfer(0, 1, 5, Outcome::ok, 0);
  bank.transfer(0, 2, 2, Outcome::info, 0);
  bank.read();
  EXPECT_EQ(bank.check().reasons,
            std::vector<std::string>{"a transfer was lost or applied twice: account 0 began with "
                                     "50 and ends with 50, but its transfers leave it between 43 "
                                     "and 45"});
}

TEST(Transfers, a_bank_that_never_declines_may_ignore_a_transfer) {
  Bank bank;
  bank.transfer(2, 0, 25, Outcome::ok, 0);
  bank.read();
  EXPECT_EQ(bank.check(false).validity, Validity::valid);
  EXPECT_TRUE(bank.check(false).statistics.empty());
  bank.transfer(2, 0, 25, Outcome::fail, 0);
  bank.read();
  EXPECT_EQ(bank.check(false).validity, Validity::invalid);
}

TEST(Transfers, a_bank_that_never_declines_is_unknown_if_it_ignores_a_transfer_with_funds) {
  Bank bank;
  bank.transfer(0, 1, 5, Outcome::ok, 0);
  bank.read();
  EXPECT_EQ(bank.check(false).validity, Validity::unknown);
}

TEST(Transfers, ignored_transfers_do_not_explain_more_money_than_was_sent) {
  for (const int times : {1, 2}) {
    Bank bank;
    bank.transfer(0, 2, 5, Outcome::ok, times);
    bank.transfer(1, 2, 5, Outcome::info, 1);
    bank.read();
    EXPECT_EQ(bank.check(false).validity, times == 1 ? Validity::valid : Validity::invalid);
  }
}

TEST(Transfers, a_poor_bank_that_always_moves_the_same_amount_is_never_valid) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&](unsigned limit) { return static_cast<int>(random() % limit); };
    Bank bank(-19);
    for (int i = 0; i < 300; ++i) {
      const int from = below(3), to = (from + 1 + below(2)) % 3;
      bank.record(from, to, 1 + below(5), Outcome::ok);
      bank.move(static_cast<std::size_t>(from), static_cast<std::size_t>(to),
                bank.balance(from) > 0 ? 1 : 0);
      if (below(2) == 0) bank.read(Value());
    }
    bank.read();
    EXPECT_EQ(bank.check(false).validity, Validity::unknown) << seed;
  }
}

TEST(Transfers, a_bank_that_ignores_only_transfers_without_funds_is_valid) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&](unsigned limit) { return static_cast<int>(random() % limit); };
    Bank bank;
    for (int i = 0; i < 100; ++i) {
      const int from = below(3), to = (from + 1 + below(2)) % 3, amount = 1 + below(10);
      bank.transfer(from, to, amount, Outcome::ok, bank.balance(from) >= amount ? 1 : 0);
      if (below(1 + seed % 8) == 0) bank.read(Value());
    }
    bank.read();
    EXPECT_EQ(bank.check(false).validity, Validity::valid) << seed;
  }
}

TEST(Transfers, a_cached_read_does_not_show_funds_again) {
  Bank bank;
  for (int i = 0; i < 10; ++i) {
    bank.record(2, 0, 5, Outcome::ok);
    bank.read(Value());
  }
  bank.move(2, 0, 20);
  bank.read();
  EXPECT_EQ(bank.check(false).validity, Validity::valid);
}

TEST(Transfers, a_bank_with_plenty_of_money_ignores_none) {
  Bank bank(1000);
  bank.transfer(2, 0, 5, Outcome::ok, 0);
  bank.read();
  EXPECT_EQ(bank.check(false).validity, Validity::invalid);
}

TEST(Transfers, a_decline_for_another_reason_does_not_rule_out_ignored_transfers) {
  const auto verdict_after = [](int from, std::int64_t amount, const char* error) {
    Bank bank;
    bank.transfer(2, 0, 18, Outcome::ok, 1);
    bank.read(Value());
    bank.record(from, 1, amount, Outcome::fail, error);
    bank.transfer(2, 0, 5, Outcome::ok, 0);  // the account has only 2
    bank.read();
    return bank.check(false).validity;
  };
  EXPECT_EQ(verdict_after(2, 19, "abort: status 422: at most 18"), Validity::valid);
  EXPECT_EQ(verdict_after(0, 5, "abort: status 403: frozen"), Validity::valid);
  EXPECT_EQ(verdict_after(0, 5, "precondition-failed: status 409: retry"), Validity::valid);
  EXPECT_EQ(verdict_after(2, 5, "abort: status 422: {}"), Validity::invalid);
  EXPECT_EQ(verdict_after(2, 19, "abort: status 422: low balance"), Validity::invalid);
}

TEST(Transfers, a_bank_may_decline_with_several_statuses) {
  for (const char* error :
       {"abort: status 422: {}", "abort: status 400: no", "abort: Insufficient funds"}) {
    EXPECT_TRUE(is_declined_transfer(Outcome::fail, error)) << error;
  }
  for (const char* error : {R"(abort: new row for relation "a" violates check constraint "c")",
                            "abort: CONSTRAINT `a.cents` failed for `app`.`a`",
                            "abort: BIGINT UNSIGNED value is out of range"}) {
    EXPECT_TRUE(is_declined_transfer(Outcome::fail, error)) << error;
  }
  EXPECT_FALSE(is_declined_transfer(Outcome::fail,
                                    "abort: a foreign key constraint fails (CONSTRAINT `fk`)"));
  for (const char* error :
       {"txn-conflict: ERROR: deadlock detected: UPDATE a SET balance = 3",
        R"(abort: ERROR: cannot extend file\nCONTEXT: SQL "SET balance = 3")"}) {
    EXPECT_FALSE(is_declined_transfer(Outcome::fail, error)) << error;
  }
  EXPECT_FALSE(is_declined_transfer(Outcome::fail, "not-sent: Connection refused"));
}

TEST(Transfers, only_final_reads_count_and_later_transfers_do_not) {
  Bank bank;
  bank.record(0, 1, 5, Outcome::ok);
  bank.read(Value());  // a stale snapshot
  EXPECT_TRUE(bank.check().statistics.empty());
  bank.move(0, 1, 5);
  bank.read();
  bank.transfer(1, 2, 3, Outcome::ok, 1);
  EXPECT_EQ(bank.check().validity, Validity::valid);
  EXPECT_FALSE(bank.check().statistics.empty());
}

TEST(Transfers, may_number_accounts_from_one_or_read_cents_but_not_go_backwards) {
  Bank swapped, from_one, cents;
  for (Bank* bank : {&swapped, &from_one, &cents}) bank->record(1, 2, 4, Outcome::ok);
  swapped.move(2, 1, 4);
  from_one.move(0, 1, 4);
  cents.move(1, 2, 400);
  for (Bank* bank : {&swapped, &from_one, &cents}) {
    bank->read();
    EXPECT_EQ(bank->check().validity, bank == &swapped ? Validity::unknown : Validity::valid);
  }
}

TEST(Transfers, cents_do_not_excuse_a_change_that_is_no_multiple_of_100) {
  Bank bank;
  bank.transfer(0, 1, 1, Outcome::ok, 9);
  bank.record(1, 0, 1, Outcome::info);
  bank.read();
  EXPECT_EQ(bank.check().validity, Validity::invalid);
}

TEST(Transfers, a_correct_bank_is_valid_whatever_its_unknown_transfers_did) {
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    const auto below = [&](unsigned limit) { return static_cast<int>(random() % limit); };
    Bank bank;
    for (int i = 0; i < 30; ++i) {
      const int from = below(3), to = (from + 1 + below(2)) % 3, fate = below(8);
      const Outcome outcome = fate < 2 ? Outcome::info : fate == 2 ? Outcome::fail : Outcome::ok;
      bank.transfer(from, to, 1 + below(5), outcome, fate == 0 || fate > 2 ? 1 : 0);
    }
    bank.read();
    EXPECT_EQ(bank.check().validity, Validity::valid) << seed;
  }
}

TEST(Ledger, knows_the_least_balance_until_a_quarter_of_the_money_is_in_doubt) {
  Ledger ledger;
  ledger.note_read(Value::map({{"0", 12}, {"1", 8}}));
  const auto send = [&](std::int64_t amount, Outcome outcome) {
    const Value transfer = Value::map({{"amount", amount}, {"from", 0}, {"to", 1}});
    ledger.note_sent(transfer);
    ledger.note_outcome(transfer, outcome);
  };
  send(1, Outcome::ok);
  send(2, Outcome::fail);
  send(4, Outcome::info);
  EXPECT_EQ(ledger.min_balance(0), 7);
  EXPECT_EQ(ledger.min_balance(1), 9);
  EXPECT_FALSE(ledger.has_lost_track());
  send(1, Outcome::info);
  EXPECT_TRUE(ledger.has_lost_track());
}

}  // namespace
}  // namespace faultrig
