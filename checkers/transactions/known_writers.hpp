// The checks of isolation_checker.hpp for reads whose writer is known or has been chosen, and the
// queries on a history that they need. A read whose version is still open is ignored, so `valid`
// says nothing about it. The queries are linear, apart from a sort.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Like `check_isolation`, but ignores the reads whose version is still open.
IsolationResult check_known_reads(const TransactionHistory& history, const CheckBudget& budget,
                                  const Assumptions& assumptions,
                                  std::optional<IsolationLevel> asked);

// Checks one level, without collecting evidence. The work is deducted from `budget.steps`.
Validity decide_level(const TransactionHistory& history, IsolationLevel level,
                      const Assumptions& assumptions, CheckBudget& budget);

// Returns for each transaction whether it is read-only.
std::vector<bool> transactions_that_only_read(const TransactionHistory& history);
// Returns all transactions in order of completion.
std::vector<std::uint32_t> transactions_by_completion(const TransactionHistory& history);
// Returns whether the reads of every list agree on its order.
bool list_reads_agree(const TransactionHistory& history);
// Returns whether some key has two writers whose order no read reveals.
bool leaves_order_open(const TransactionHistory& history);

// Describes the first of `history.complaints`, which must not be empty, and counts the others.
std::string first_complaint(const TransactionHistory& history);

}  // namespace faultrig
