// Builds a TransactionHistory straight from a compact history.
//
// It takes only histories of plain transactions: each write has a value of its own, each response
// matches its request, and all reads of a list agree on its order. The result is then the same as
// that of transaction_history, which a property test checks. Cost: linear in the steps.
#pragma once

#include <memory>
#include <vector>

#include "checkers/history/compact/compact_history.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

struct CompactTransactions {
  TransactionHistory history;    // without its operations
  std::vector<Value> key_names;  // the history points into both
  std::vector<Value> written_values;
};

// Returns whether all operations are called "txn", and have steps that their response repeats.
bool has_only_plain_transactions(const CompactHistory& history);

// Converts a compact history. It must consist of plain transactions whose keys start as nil, and
// must not be an excerpt. Returns nullptr if it needs the general `transaction_history`.
std::unique_ptr<CompactTransactions> compact_transactions(const CompactHistory& history);

}  // namespace faultrig
