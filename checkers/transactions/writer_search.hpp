// Decides an isolation level for registers whose reads have several possible writers.
//
// The level holds if it holds for some choice of writers. Leaving a read open only removes
// dependencies, so a partial choice that breaks the level rules out all its completions. The search
// first guesses the nearest writer of each read. If that fails, bisection finds the first read at
// which it fails, and that read tries its next writer. When a read has none left, bisection finds
// the earlier choice that is to blame (backjumping).
// Cost: a check of the history for each attempt; exponential at worst, so the budget limits it.
#pragma once

#include "checkers/transactions/isolation_judge.hpp"

namespace faultrig {

// Requires that the level is not broken while all of `history.open_reads` are open. `budget.steps`
// is reduced by what was spent.
Validity search_writers(const TransactionHistory& history, IsolationLevel level,
                        const Assumptions& assumptions, CheckBudget& budget);

}  // namespace faultrig
