// Checks transactions on lists or registers against an isolation level (isolation.hpp). The verdict
// also tells the weakest levels that are broken and the strongest that hold.
#pragma once

#include <memory>
#include <string_view>

#include "checkers/checker.hpp"
#include "checkers/transactions/assumptions.hpp"
#include "checkers/transactions/isolation.hpp"

namespace faultrig {

// Among the statistics of a verdict: what it took for granted, "that keys start as 0".
inline constexpr std::string_view assumed_for_verdict = "assumed";

struct IsolationAnswer;

// The verdict on one level. If the level is broken, `transactions` must have its operations.
Verdict isolation_verdict(const TransactionHistory& transactions, const IsolationAnswer& answer,
                          IsolationLevel level, const Assumptions& assumptions);

// `initial`: nil, or a map of what keys held before the first transaction.
std::unique_ptr<Checker> make_transaction_checker(IsolationLevel level, const Value& initial = {},
                                                  const Assumptions& assumptions = {});

}  // namespace faultrig
