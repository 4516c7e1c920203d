// Values that are written more than once to a key.
//
// Each write becomes a version of its own, so a repeat that nobody reads costs nothing. A read of
// such a value from a register is left open, for writer_search.hpp. In a list it is a complaint.
// Cost: linear.
#pragma once

#include <cstdint>
#include <span>

#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Requires the repeated versions to be marked as ambiguous, and the orders of lists to be known.
// `also_read`: elements of lists that fit no order.
void split_repeated_values(TransactionHistory& history, std::span<const std::uint32_t> also_read,
                           bool starts_as_nil);

}  // namespace faultrig
