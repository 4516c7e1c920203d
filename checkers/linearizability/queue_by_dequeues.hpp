// A first-in-first-out queue with repeated values, searched by its dequeues alone.
//
// Two orders of concurrent enqueues are two contents until the elements leave, and that is what
// makes queues hard for the plain search. Here enqueues are not placed at all. A configuration
// says which dequeues are placed and which enqueues they took; the others stay a partial order.
//
// Claim: dequeues in a given order can be completed to an order of everything exactly when, each
// time, the enqueue taken began before (1) every enqueue that is left ended and (2) every dequeue
// that is left ended; and when, each time that somebody found the queue empty, no certain enqueue
// that is left had ended before he, or any dequeue placed so far, began.
// - Needed: what is taken went in before all that is left, so it began before any of that ended;
//   the same with dequeues that follow. And what had ended before an emptiness was in the queue.
// - Enough: let the enqueues take effect in the order in which they were taken, then the others in
//   order of completion, each as soon as all before it have begun, and none before an emptiness
//   that precedes its dequeue. By (1) and the condition on emptiness that is before it ends. Let
//   each dequeue take effect as soon as it and all before it, enqueue included, have begun; by (2)
//   that is before it ends.
//
// The first to end is taken among equal enqueues: where an order takes another, and this one later,
// the two may change places. Both began before all that is left ended, and what ends first holds up
// most. One of unknown outcome never ends, and holds up nothing. A dequeue of unknown outcome may
// take any value that may leave, which is one candidate for each value.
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

// Nothing for what is no such queue, and where too many dequeues of unknown outcome might have
// taken too many values.
std::optional<Decision> decide_queue_by_dequeues(const AnyModel& model,
                                                 std::span<const Interval> intervals,
                                                 const SearchLimits& limits);

}  // namespace faultrig
