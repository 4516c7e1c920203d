// Checks a history of transactions against every isolation level at once.
//
// Broken is what certain edges alone refute. A level holds when an order of all versions is known
// under which nothing speaks against it: read from lists, or, where reads leave it open, searched
// for (order_search.hpp) and then checked like any other. Where that search ends
// without an order, the level is broken; a cycle shows it where the order of versions that is
// certain at this level closes one.
// Reads that may have seen one of several versions are guessed or searched (isolation_checker.cpp).
// Cost: linear when there is no cycle; else what the search for the shortest cycles takes.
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

struct IsolationAnswer {
  struct Found {
    IsolationLevel forbidden_from;  // the weakest level that forbids the cycle
    Cycle cycle;
    std::string name;                        // where it is not that of the cycle alone
    std::vector<VersionPair> versions = {};  // of dirty writes: what each step is about
    bool is_of_level = false;  // it rests on an order of writes that only this level demands
  };

  std::vector<Validity> of_level;  // by number of the level
  std::vector<Found> cycles;       // no two alike, the weakest level first
  PlainFindings plain;
  // Orders of versions that no read tells, and that cycles above rely on; sorted.
  std::vector<VersionPair> pairs;
  std::vector<IsolationLevel>
      without_order;             // broken, as no order of the writes explains the reads
  std::string why_unknown;       // of levels that are neither broken nor shown to hold
  std::size_t transactions = 0;  // that took effect
  std::size_t edges = 0;
  // Illustrates a level of `without_order` that no choice of versions for the absent rows keeps.
  std::shared_ptr<const GuessedReads> guessed;

  Validity operator[](IsolationLevel level) const {
    return of_level[static_cast<std::size_t>(level)];
  }
  // Broken levels that contain no other broken one; levels that hold and are in no other that does.
  std::vector<IsolationLevel> weakest_broken() const;
  std::vector<IsolationLevel> strongest_kept() const;
};

// A history with the likeliest version for each absent row (absent_rows.hpp), and its answer.
struct GuessedReads {
  TransactionHistory history;
  IsolationAnswer answer;
};

// `asked`: where this level holds, levels that do not follow from it may stay unknown.
IsolationAnswer check_isolation(const TransactionHistory& history, const CheckBudget& budget,
                                const Assumptions& assumptions = {},
                                std::optional<IsolationLevel> asked = std::nullopt);

}  // namespace faultrig
