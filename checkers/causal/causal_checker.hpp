// Checks a history of reads and writes against the causal consistency models of causal_level.hpp.
// Each model is decided separately, and a violation comes with the operations that prove it.
//
// The operations are read (or get) and write (or put). Written values must be distinct for each
// key; otherwise the verdict is unknown and names the two writes. See causal_history.hpp for how
// unknown and failed operations are treated.
//
// Cost: usually O(n) for the session guarantees and read atomicity, and O(k * n) for k sessions
// otherwise. A step here is one comparison, so sixteen of them count as one step of the budget.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "checkers/causal/causal_level.hpp"
#include "checkers/checker.hpp"

namespace faultrig {

// Returns a checker for the level `promise`. Its statistics have a line for each implied level and
// each session guarantee. Its reasons also name the implied levels that are violated, the weakest
// first, and its evidence is the shortest among those violations.
std::unique_ptr<Checker> make_causal_checker(CausalLevel promise = CausalLevel::causal,
                                             Value initial = {});

// Returns a checker that checks and reports only this level, not the levels that it implies.
std::unique_ptr<Checker> make_single_level_checker(CausalLevel level, Value initial = {});

// The verdict for one causal level.
struct CausalRung {
  CausalLevel level;
  Verdict verdict;
};
// Checks the history against every causal consistency model and session guarantee, and returns a
// verdict with its own evidence for each, the strongest first. Shared work is done once.
std::vector<CausalRung> climb_causal_ladder(const History& history, const Value& initial,
                                            const CheckBudget& budget);
// Checks only the given levels, and returns their verdicts in the same order.
std::vector<CausalRung> judge_causal_levels(const History& history, const Value& initial,
                                            const CheckBudget& budget,
                                            std::span<const CausalLevel> levels);

}  // namespace faultrig
