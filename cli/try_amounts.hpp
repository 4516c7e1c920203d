// Decides for `faultrig try` whether reads show the amounts that the updates have sent.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/invariants/transfers.hpp"

namespace faultrig {

// Compares a bank's balances with its transfers.
class BalanceComparison {
 public:
  explicit BalanceComparison(std::int64_t accounts) : accounts_(accounts) {}
  // Takes each invocation and completion. Only one request may be in flight at a time.
  void on_event(const Event& event);
  // Returns advice if a balance was unusable, and otherwise "".
  const std::string& problem() const { return problem_; }
  // Describes a balance of the last read that does not fit, if any. That read may just be stale.
  const std::string& mismatch() const { return mismatch_; }
  // Returns advice if the last read had fewer accounts than the workload, and otherwise "".
  std::string missing_accounts() const;

 private:
  std::int64_t accounts_, listed_ = 0;
  Ledger ledger_;
  Value transfer_;  // the one in flight
  std::string problem_, mismatch_;
};

// Compares a count with the adds. It may lag, so any of their earlier sums is fine.
class CountComparison {
 public:
  // Takes each invocation and completion.
  void on_event(const Event& event);
  bool is_too_high(std::int64_t count) const { return count > max_count_; }
  // Returns whether both a lag and ignored amounts explain the count, so a later read must decide.
  bool is_ambiguous(std::int64_t count) const;
  // Returns advice if the count is out of bounds or only counts the requests, and otherwise "".
  std::string problem(std::int64_t count) const;

 private:
  bool counts_requests(std::int64_t count) const;

  std::int64_t min_count_ = 0, max_count_ = 0;
  std::vector<std::int64_t> sums_ = {0};  // after each acknowledged add
};

}  // namespace faultrig
