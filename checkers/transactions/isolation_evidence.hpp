// Builds the evidence for a violated isolation level: each anomaly with its operations, and the
// reads and writes behind each step of a cycle. Cost: a scan of the transactions involved and of
// their keys.
#pragma once

#include "checkers/evidence.hpp"
#include "checkers/transactions/isolation_checker.hpp"

namespace faultrig {

NotIsolated isolation_evidence(const TransactionHistory& history, const IsolationResult& answer,
                               IsolationLevel level);

}  // namespace faultrig
