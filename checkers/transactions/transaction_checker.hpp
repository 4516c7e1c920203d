// Checks transactions on lists or registers against an isolation level (isolation.hpp). The verdict
// also names the weakest levels that are violated and the strongest that hold.
#pragma once

#include <memory>
#include <string_view>

#include "checkers/checker.hpp"
#include "checkers/transactions/assumptions.hpp"
#include "checkers/transactions/isolation.hpp"

namespace faultrig {

// The name of the statistic that lists a verdict's assumptions, such as "that keys start as 0".
inline constexpr std::string_view assumed_for_verdict = "assumed";

struct IsolationResult;

// Builds the verdict on one level. If the level is violated, `transactions.operations` must be set.
Verdict isolation_verdict(const TransactionHistory& transactions, const IsolationResult& answer,
                          IsolationLevel level, const Assumptions& assumptions);

// Returns a checker for one level. `initial` is nil, or a map of the keys' initial values.
std::unique_ptr<Checker> make_transaction_checker(IsolationLevel level, const Value& initial = {},
                                                  const Assumptions& assumptions = {});

}  // namespace faultrig
