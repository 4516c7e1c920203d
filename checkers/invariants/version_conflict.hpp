// Finds two operations of a versioned register that contradict each other: two updates that created
// one version, two values for one version, or a version that goes back in real time.
//
// It explains a violation more briefly than the linearizability search, whose minimal history needs
// every earlier update. It cannot prove a history valid. Cost: O(n log n).
#pragma once

#include <optional>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns an invalid verdict with two contradictory operations, or nullopt if it finds none.
std::optional<Verdict> find_version_conflict(const History& history);

}  // namespace faultrig
