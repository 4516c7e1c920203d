// What atomic visibility says of the order of versions (Biswas, Enea, OOPSLA 2019): who saw a
// transaction in one key and read another key that it wrote as somebody else's, read a later
// version, or would have missed a write of what it saw.
//
// Cost: for each transaction and whom it saw, the smaller of what was read and what was written.
#pragma once

#include <optional>
#include <vector>

#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

struct ViewRule {
  // Only reads that come after the transaction was seen count, as for monotonic atomic view; else
  // all, as for read atomic.
  bool only_afterwards;
  // What a client did before counts as seen.
  bool has_sessions;
};
// The rule of a level that is_view(). Other levels get that of read atomic.
constexpr ViewRule view_of(IsolationLevel level) {
  return {is_monotonic_view(level), level == IsolationLevel::strong_session_read_atomic};
}

// The pairs of versions of registers that such views order. Nothing when somebody saw a transaction
// and a key that it wrote as nobody had written it: then no order helps.
std::optional<std::vector<VersionPair>> pairs_seen_together(const TransactionHistory& history,
                                                            const ViewRule& rule);

}  // namespace faultrig
