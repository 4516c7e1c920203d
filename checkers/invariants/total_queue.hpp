// Checks that every enqueued value is dequeued exactly once, in any order: `enqueue v`, `dequeue`
// -> v or nil for empty, `drain` -> a list of values. Based on Jepsen's total-queue
// (jepsen/checker.clj), with bounds that also hold when dequeues have unknown outcomes.
//
// Value by value (equal values are counted, not told apart):
//   unexpected  came out before anybody had begun to put it in, or its enqueue failed => invalid
//   duplicated  came out more often than it was put in by then    => invalid, unless at_least_once
//   lost        acknowledged before the queue was last found empty, and never came out => invalid
//   remaining   acknowledged after that, and never came out: may still be in the queue, so the
//               verdict is unknown until somebody drains it
//   recovered   of unknown outcome, and came out: it took effect after all
// A queue is found empty by a dequeue that returned nil or failed with the error "empty" or
// "exhausted" and no other word, and by a drain.
//
// Each dequeue of unknown outcome, whenever it began, may have taken one value, and such a drain
// any number. Only what is missing beyond that is lost; the rest counts as possibly taken. An
// unknown enqueue may appear or not. So invalid means that no choice of outcomes for the unknown
// operations explains the history.
//
// Cost: linear in operations and drained values, and a sort by value.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

struct TotalQueueOptions {
  // Allows redelivery: duplicates are counted, but are not a violation.
  bool at_least_once = false;
  // The history was pruned during a long run: values are enqueued in ascending order, and the
  // operations of some that were dequeued, or whose enqueue failed, have been dropped. A dequeued
  // value below the highest one that has no enqueue is one of these, and counts as duplicated.
  bool is_sifted = false;
};

std::unique_ptr<Checker> make_total_queue_checker(const TotalQueueOptions& options = {});

}  // namespace faultrig
