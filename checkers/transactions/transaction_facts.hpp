// What the judge of isolation asks of a history as a whole. Cost: linear, but for a sort.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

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
