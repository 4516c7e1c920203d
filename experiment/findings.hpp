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

  // As reports and run.json have it: "linearizable: stale read", "election-safety", "progress".
  std::string name() const;
};

// Each distinct crash, then broken invariants in the order in which they broke, then what the
// checkers found.
std::vector<Finding> findings_of(const JudgedRun& run);
std::vector<std::string> finding_names(const JudgedRun& run);

// The failure that another run must show to count as the same: the first crash, else what clients
// saw, if they saw anything, and else the first broken invariant. It has a detail only if that
// tells two failures apart. Nothing if there are no findings.
std::optional<Finding> failure_of(std::span<const Finding> findings);
bool shows_failure(std::span<const Finding> findings, const Finding& failure);

}  // namespace faultrig
