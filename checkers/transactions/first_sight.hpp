// A fast path that proves an isolation level for registers without building the graph of all
// anti-dependencies. It succeeds for most histories of most databases.
#pragma once

#include <cstddef>
#include <cstdint>

#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Returns true if `level` certainly holds; false is inconclusive. Requires a history of registers
// with no known first version, no `complaints` and no `misses`. The work is deducted from the
// budget `steps`. Cost: nearly linear.
bool holds_by_quick_check(const TransactionHistory& history, IsolationLevel level,
                          std::size_t max_bytes, std::uint64_t& steps);

}  // namespace faultrig
