// Checks each read of a counter against its possible values. Operations: `add n` (also increment
// and decrement; nil is 1) and `read` -> n. Based on Jepsen's counter checker (jepsen/checker.clj),
// which has no decrements, and Maelstrom's g-counter and pn-counter, which check only final reads.
//
// A read must return the initial value, plus every add acknowledged before it began, plus any
// subset of the optional adds: those concurrent with it, and those with an unknown outcome that
// began before it ended. Failed adds never count. A value below the smallest or above the largest
// such sum is "out of bounds". If there are few optional adds, a value in between that no subset
// gives is "unreachable": 10 and an indeterminate add of 5 give 10 or 15, but not 12. With
// `eventual`, acknowledged adds are optional too, except for final reads (findings.hpp).
//
// This is exact for each read alone. Two reads that contradict each other within their bounds are
// left to the linearizability check of the model `counter` (jepsen-io/jepsen#303).
//
// Cost: linear, plus a sort by completion. A read with c <= 64 optional adds whose sums span w <=
// 4096 values takes c * w / 64 more steps; larger cases check only the bounds.
#pragma once

#include <cstdint>
#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

struct CounterBoundsOptions {
  std::int64_t initial = 0;
  bool eventual = false;  // only final reads must include all acknowledged adds
};

// Returns a checker that each read of a counter is a possible sum of the adds: the acknowledged
// ones, plus any of the concurrent and indeterminate ones.
std::unique_ptr<Checker> make_counter_bounds_checker(const CounterBoundsOptions& options = {});

}  // namespace faultrig
