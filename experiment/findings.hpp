// What an invalid run found, as values that can be counted and compared, and the one definition of
// "the same failure" that shrinking and branching use on every backend.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "experiment/checked_run.hpp"

namespace faultrig {

struct Finding {
  std::string check;        // the verdict that is invalid: "linearizable", "invariants"
  std::string detail = {};  // the anomaly or the property: "stale read"; may be empty

  // Returns the name used in reports and run.json: "linearizable: stale read", "election-safety".
  std::string name() const;
};

// Returns each distinct crash, then the violated invariants in order, then the checkers' anomalies.
std::vector<Finding> findings_of(const JudgedRun& run);
std::vector<std::string> finding_names(const JudgedRun& run);

// Returns the finding that another run must show to count as the same failure: the first crash,
// else an anomaly that clients saw, else the first violated invariant, else the last liveness
// failure. It has a detail only if that distinguishes failures. Returns nothing if there are no
// findings.
std::optional<Finding> failure_of(std::span<const Finding> findings);
// Returns whether one of the findings matches `failure`, which comes from `failure_of`.
bool shows_failure(std::span<const Finding> findings, const Finding& failure);

}  // namespace faultrig
