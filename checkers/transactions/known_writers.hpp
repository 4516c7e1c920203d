// The checks of isolation_judge.hpp for one choice of writers: a read that is still open counts as
// not made, so `valid` says nothing about it.
#pragma once

#include <optional>

#include "checkers/transactions/isolation_judge.hpp"

namespace faultrig {

IsolationAnswer judge_known_reads(const TransactionHistory& history, const CheckBudget& budget,
                                  const Assumptions& assumptions,
                                  std::optional<IsolationLevel> asked);

// One level, without looking for evidence. `budget.steps` is reduced by what was spent.
Validity decide_level(const TransactionHistory& history, IsolationLevel level,
                      const Assumptions& assumptions, CheckBudget& budget);

}  // namespace faultrig
