// Levels that a history of registers is shown to keep without a graph of all that its transactions
// missed: most histories of most databases.
#pragma once

#include <cstddef>
#include <cstdint>

#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// False says nothing. Requires registers without a known first version, no complaints and no
// misses. `steps` is what may still be spent, and is reduced. Cost: nearly linear.
bool holds_by_quick_check(const TransactionHistory& history, IsolationLevel level,
                          std::size_t max_bytes, std::uint64_t& steps);

}  // namespace faultrig
