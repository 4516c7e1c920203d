// How to check another tool's history when the user names neither a model nor a checker: by the
// workload of its test, or else by its operations. Cost: linear.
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
  std::string name;  // of invariant_catalog(); empty if a model should check the history
  Promise promise = Promise::customary;
};

ImpliedChecker implied_checker(const AnyHistory& read, const JepsenTest& test);

// The strongest isolation level that the test names. Those that it does not imply count as skipped.
std::optional<IsolationLevel> implied_isolation(const JepsenTest& test, SkippedInput& skipped);

// Gives final reads the input "final", which checkers of eventual consistency look for. Jepsen's
// history.txt and logs lack the marks; after a complete test the last read of each process is
// final. Returns whether there is any.
bool mark_final_reads(AnyHistory& read, const JepsenTest& test);

// One file of etcd's report lacks the writes of the other clients. If revisions are missing, this
// adds a reading under which no violation is certain.
void doubt_partial_report(History& history);

// For a counter or a versioned register, the minimal history of a violation contains every earlier
// update. This reports the few operations that contradict each other instead, if there are such.
std::unique_ptr<Checker> with_short_explanations(std::unique_ptr<Checker> linearizability,
                                                 const std::string& model, const Value& initial);

}  // namespace faultrig
