// Chooses how to check another tool's history when the user names neither a model nor a checker.
// The choice follows the test's workload, or else the history's operations. Cost: linear.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "checkers/checker.hpp"
#include "checkers/history/any_history.hpp"
#include "checkers/history/imports/jepsen_log.hpp"
#include "checkers/invariants/catalog.hpp"
#include "checkers/transactions/isolation.hpp"

namespace faultrig {

struct ImpliedChecker {
  std::string name;  // a name in invariant_catalog(); empty if a model should check the history
  Promise promise = Promise::customary;
};

// Returns the checker that fits the test's workload and the names of the operations.
ImpliedChecker implied_checker(const AnyHistory& read, const JepsenTest& test);

// Returns the strongest isolation level that the test names, if any, preferring the earlier of two
// incomparable ones. Adds the test's other consistency models to `skipped`, unless that level
// implies them.
std::optional<IsolationLevel> implied_isolation(const JepsenTest& test, SkippedInput& skipped);

// Gives final reads the input "final", which checkers of eventual consistency look for. Jepsen's
// history.txt and logs lack the marks; after a complete test the last read of each process is
// final. Returns whether the history has a successful final read.
bool mark_final_reads(AnyHistory& read, const JepsenTest& test);

// A single file of etcd's report lacks the writes of the other clients. If revisions are missing,
// this marks the history so that any violation is reported as unknown.
void mark_partial_etcd_report(History& history);

// Wraps a checker so that it reports only the few operations that contradict each other, if there
// are such. This is for counters and versioned registers, whose minimal counterexample contains
// every earlier update. For other models it returns the checker unchanged.
std::unique_ptr<Checker> with_short_explanations(std::unique_ptr<Checker> linearizability,
                                                 const std::string& model, const Value& initial);

}  // namespace faultrig
