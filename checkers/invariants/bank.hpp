// Checks a bank in which money only moves between accounts. Every successful read must have the
// same total, name no unknown account, and show no negative balance unless overdrafts are allowed.
// An account that a read omits counts as 0.
//
// Snapshots may be stale, so this cannot detect errors that preserve the total, such as a lost or
// duplicated transfer. The verdict is unknown if all reads are equal although some began after an
// acknowledged transfer, since nothing then shows that the bank works. It is also unknown if a
// deposit or withdrawal may have changed the total.
//
// Source: Jepsen's bank workload (jepsen.tests.bank), after Kingsbury's tests of Galera and
// CockroachDB. Cost: linear in the operations and in the accounts of the reads.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

struct BankRules {
  std::int64_t total = 100;
  std::vector<std::string> accounts = {};  // the valid account names; empty allows any
  bool may_overdraw = false;
};

// Returns whether a read may return these balances. `rules.accounts` must be sorted.
bool are_possible_balances(const BankRules& rules, const Value& balances);

class BankChecker final : public Checker {
 public:
  explicit BankChecker(BankRules rules);
  std::string name() const override { return "bank"; }
  Verdict check(const History& history, const CheckBudget& budget) const override;
  const BankRules& rules() const { return rules_; }

 private:
  BankRules rules_;  // its accounts are sorted
};

}  // namespace faultrig
