// Transactions that are only a part of a history, such as those in Elle's explanation of a cycle.
//
// A cycle among them is a cycle of the whole history. But a value that none of them wrote is no
// anomaly, since its writer may not be shown: such a read leaves the verdict unknown.
#pragma once

#include <span>

#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Whether the file numbers its events, and far more precede the first than its clients and a
// nemesis can explain.
bool begins_in_the_middle(std::span<const Operation> operations);

// Turns every read of a value without a writer into a complaint. Cost: linear.
void excuse_missing_writers(TransactionHistory& history);

}  // namespace faultrig
