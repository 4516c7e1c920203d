// The anomalies of a history with the operations that show them, and for every step of a cycle
// what was read and written. Cost: a scan of the transactions concerned and of their keys.
#pragma once

#include "checkers/evidence.hpp"
#include "checkers/transactions/isolation_checker.hpp"

namespace faultrig {

NotIsolated isolation_evidence(const TransactionHistory& history, const IsolationAnswer& answer,
                               IsolationLevel level);

}  // namespace faultrig
