// Decides a FIFO queue with repeated values by searching over its dequeues only.
//
// Each order of concurrent enqueues is a different state until the elements leave, which makes
// queues hard for the general search. Here enqueues are not placed at all. A configuration says
// which dequeues are placed and which enqueues they took; the other enqueues stay partially
// ordered.
//
// Claim: an order of dequeues extends to a linearization exactly if each enqueue taken began before
// (1) every remaining enqueue ended and (2) every remaining dequeue ended, and if (3) at each empty
// dequeue, no remaining certain enqueue had ended before that dequeue, or any placed so far, began.
// - Necessary: the element taken went in before all that remain, so its enqueue began before any of
//   theirs ended, and likewise for later dequeues. An enqueue that violates (3) was in the queue.
// - Sufficient: let the enqueues take effect in the order in which they were taken, and then the
//   others in order of completion, each as soon as all before it have begun, and none before an
//   empty dequeue that precedes its own dequeue. By (1) and (3), that is before it ends. Let each
//   dequeue take effect as soon as it, its enqueue and all earlier dequeues have begun. By (2),
//   that is before it ends.
//
// Among equal enqueues, the first to end is taken. An order that takes another one first can swap
// the two: both began before all remaining ones ended, and the one that ends first constrains the
// most. An enqueue with an unknown outcome never ends, and constrains nothing. A dequeue with an
// unknown outcome may take any value that can leave, which gives one candidate for each value.
//
// (Henzinger, Sezgin and Vafeiadis 2013, "Aspect-oriented linearizability proofs", for the patterns
// that forbid an order; Lee and Mathur, "Fixed parameter tractable linearizability monitoring",
// arXiv 2509.05586, for keeping enqueues and dequeues apart.)
//
// Cost: as search.hpp, for the dequeues that overlap; the order of enqueues costs nothing.
#pragma once

#include <optional>
#include <span>

#include "checkers/linearizability/decision.hpp"

namespace faultrig {

// Checks whether a FIFO queue's history is linearizable, by searching over its dequeues only.
// Returns nullopt if the model is not a FIFO queue, or if there are too many combinations of
// unknown dequeues and values that they might have taken.
std::optional<Decision> decide_queue_by_dequeues(const AnyModel& model,
                                                 std::span<const Interval> intervals,
                                                 const SearchLimits& limits);

}  // namespace faultrig
