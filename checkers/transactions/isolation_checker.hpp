// Checks a history of transactions against every isolation level at once.
//
// A level is violated if the edges that are certain refute it. It holds if there is a complete
// version order without an anomaly. Lists reveal that order; where reads leave it open, it is
// searched for (order_search.hpp) and then verified. If the search proves that none exists, the
// level is violated, and a cycle is reported if the order that the level forces has one. For a read
// that may have seen one of several versions, the version is guessed or searched for.
//
// Cost: linear if there is no cycle; otherwise that of the search for the shortest cycles.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/budget.hpp"
#include "checkers/transactions/assumptions.hpp"
#include "checkers/transactions/cycles.hpp"
#include "checkers/transactions/plain_anomalies.hpp"
#include "checkers/transactions/transaction_history.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

struct GuessedReads;

// The verdict on every isolation level, with the anomalies that were found.
struct IsolationResult {
  struct FoundCycle {
    IsolationLevel forbidden_from;  // the weakest level that forbids the cycle
    Cycle cycle;
    std::string name;                        // empty unless it differs from `cycle_name`
    std::vector<VersionPair> versions = {};  // for G0, the two versions behind each step
    bool is_of_level = false;  // it depends on a version order that only this level forces
  };

  std::vector<Validity> validity_by_level;  // indexed by IsolationLevel
  std::vector<FoundCycle> cycles;           // distinct, the weakest level first
  PlainFindings plain;                      // the anomalies that need no cycle
  // Constraints on the version order that `cycles` rely on, and that no read shows directly;
  // sorted.
  std::vector<VersionPair> pairs;
  // The levels that are violated because no version order explains the reads.
  std::vector<IsolationLevel> without_order;
  std::string why_unknown;       // why some levels are undecided
  std::size_t transactions = 0;  // the number of committed transactions
  std::size_t edges = 0;
  // An example for a level in `without_order` that no choice of versions for the absent rows
  // satisfies; may be null.
  std::shared_ptr<const GuessedReads> guessed;

  Validity operator[](IsolationLevel level) const {
    return validity_by_level[static_cast<std::size_t>(level)];
  }
  // Returns the violated levels that imply no other violated level.
  std::vector<IsolationLevel> weakest_violated() const;
  // Returns the satisfied levels that no other satisfied level implies.
  std::vector<IsolationLevel> strongest_satisfied() const;
};

// A history with the likeliest version for each absent row (absent_rows.hpp), and the result of
// checking it.
struct GuessedReads {
  TransactionHistory history;
  IsolationResult answer;
};

// Checks the history against all levels. If the level `asked` holds, levels that it does not imply
// may be left unknown.
IsolationResult check_isolation(const TransactionHistory& history, const CheckBudget& budget,
                                const Assumptions& assumptions = {},
                                std::optional<IsolationLevel> asked = std::nullopt);

}  // namespace faultrig
