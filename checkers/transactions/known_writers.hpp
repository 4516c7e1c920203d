// The checks of isolation_checker.hpp for one choice of writers: a read that is still open counts
// as not made, so `valid` says nothing about it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

IsolationAnswer check_known_reads(const TransactionHistory& history, const CheckBudget& budget,
                                  const Assumptions& assumptions,
                                  std::optional<IsolationLevel> asked);

// One level, without looking for evidence. `budget.steps` is reduced by what was spent.
Validity decide_level(const TransactionHistory& history, IsolationLevel level,
                      const Assumptions& assumptions, CheckBudget& budget);

// Facts about a whole history that the isolation checker needs. Cost: linear, but for a sort.

// By number of the transaction.
std::vector<bool> transactions_that_only_read(const TransactionHistory& history);
// All of them, by the end of their operations.
std::vector<std::uint32_t> order_of_ends(const TransactionHistory& history);
// Whether no two reads of a list contradict each other.
bool has_all_orders(const TransactionHistory& history);
// Whether there are two writers of one key whose order no read tells.
bool leaves_order_open(const TransactionHistory& history);

// The first of its complaints as a sentence, with the number of the others. Requires one.
std::string first_complaint(const TransactionHistory& history);

}  // namespace faultrig
