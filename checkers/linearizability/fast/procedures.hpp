// The polynomial linearizability algorithms, one for each kind of collection. They all throw
// std::invalid_argument for malformed operations (see `rank_events`).
#pragma once

#include <span>

#include "checkers/linearizability/fast/collection_operation.hpp"

namespace faultrig {

// Decides a FIFO queue whose enqueued values are distinct. insert is enqueue and remove is dequeue.
//
// Value a must enter before b (a -> b) if a's enqueue precedes b's, or a's dequeue precedes b's. A
// value that is never dequeued counts as dequeued last. Violations show in pairs of values:
//
//     a   |-enqueue-|                          |-dequeue-|        overtaken: a -> b by enqueues,
//     b               |-enqueue-| |-dequeue-|                     b -> a by dequeues
//
// Claim: if every value's lifetime is consistent (value_lives.hpp) and there is no such pair, the
// queue is linearizable. First trim the intervals: an enqueue takes effect before its dequeue ends,
// and a dequeue after its enqueue begins. Then `->` has no cycle: each of its two parts is an
// interval order (transitive, and p < q, r < s imply p < s or r < q), so a shortest cycle
// alternates a1 <enqueue a2 <dequeue a3 <enqueue a4 <dequeue ..., and a1 <enqueue a4 or a3 <enqueue
// a2 closes a cycle of two. In any order of the values that respects `->`, let each operation take
// effect as early as it can. That is never too late, since whatever delayed it began before it
// ended.
//
// An empty dequeue acts like a value that is enqueued and dequeued at one point. So it needs a gap
// in which no value is certainly present (value_lives.hpp), or there is a cycle of two. Any such
// gap will do, since the two parts are still interval orders with points added.
//
// (The patterns VFresh, VRepet, VOrd and VWit of Henzinger, Sezgin and Vafeiadis 2013,
// "Aspect-oriented linearizability proofs", section 4; Bouajjani, Emmi, Enea and Hamza 2015.)
//
// Cost: O(n log n), of which only the ranking of events is more than linear.
// Implemented in fast_queue.cpp.
FastVerdict decide_fifo_queue(std::span<const CollectionOperation> operations);

// Decides a stack whose pushed values are distinct. insert is push and remove is pop.
//
// An order is legal if the presences [push, pop] of the values are nested or disjoint. A value is
// certainly present from the end of its push to the start of its pop. If the two overlap, they can
// take effect back to back, so the value can be ignored. Now consider the gaps that no certain
// presence covers:
//
//     a   |push|~~~~~~~~~~~~~~~~~|--pop--|                          ~ certain presence
//     b         |-push-|~~~~~~|-pop-|                  |push|~~~|pop|   c
//     uncovered ........                  .................      ....
//
// Claim 1. An uncovered gap splits the history: it is linearizable exactly if the values that are
// certainly present before the gap, and those after it, are linearizable separately. In a legal
// order, whatever the former did after the gap can be moved to its near edge, and whatever the
// latter did before it to the far edge. Moves that keep their order never make presences cross.
//
// Claim 2. Between two uncovered gaps with none in between (a component) the stack is never empty,
// so that one value lies at the bottom all the while: it was pushed in or before the first gap and
// popped in or after the second. Without such a candidate there is no legal order. With one, it may
// be left out: a legal order of the others, moved likewise between the two gaps, fits inside it. So
// every candidate will do, and leaving one out makes no other lose its place.
//
// So a value can be peeled off if its push and its pop each contain an uncovered gap (only its
// push, if it is never popped). Peeling uncovers more gaps. If all values are peeled, that builds a
// legal order from the outside in. If some are stuck, their components have no candidate, and there
// is no legal order.
//
// A stuck component shows its contradiction in a chain of values that covers it from end to end, as
// few as possible: they alone form the same component, and none of them is a candidate. That is
// shrunk until no value can be left out.
//
// An empty pop needs a gap that is uncovered before any peeling; by claim 1 any one will do.
//
// The scheme, to leave out values that cannot matter, is Lee and Mathur's (2025, "Efficient
// decrease-and-conquer linearizability monitoring"); the claims are argued here for themselves,
// since published arguments for stacks have had gaps (Abdulla, Grahn, Jonsson, Krishna and Mishra
// 2025, "Efficient linearizability monitoring", gives counter-examples to earlier ones).
//
// Cost: O(n log n).
// Implemented in fast_stack.cpp.
FastVerdict decide_stack(std::span<const CollectionOperation> operations);

// Decides a bag (unordered queue) whose inserted values are distinct. It accepts insert, remove and
// saw_empty.
//
// Values are independent, so the only violations are an inconsistent lifetime of one value, and an
// empty removal while some value is certainly present (value_lives.hpp).
//
// Each empty removal may use any uncovered gap. At such a gap, every value can either be inserted
// later (its insert ends later) or be removed earlier (its remove began earlier). Put it after the
// gap in the first case, and before it otherwise. Later gaps have more values before them, so the
// choices agree, and each value falls between two adjacent empty removals, in a range that both its
// insert and its remove reach.
//
// Cost: O(n log n), of which only the ranking of events is more than linear.
// Implemented in fast_bag.cpp.
FastVerdict decide_bag(std::span<const CollectionOperation> operations);

// Returns whether a bag is linearizable if unknown removals took the values that were never
// returned.
//
// The earliest such removal takes the value whose insertion ended first, and so on. If any
// assignment leaves the bag empty at some time, then at least as many of those removals have begun
// as such insertions have ended, and so this one does too. False if decide_bag is not applicable
// for another reason. Cost: O(n log n).
bool unknown_removals_explain_bag(std::span<const CollectionOperation> operations);

// Decides a set with `add v`, `remove v` and `contains v`, where each value is added at most once.
// It accepts insert, remove, saw_present and saw_absent, all with a value. Removing an absent value
// does nothing. If a value is added twice, it can only find violations among the others.
//
// Each value is an object of its own (Herlihy and Wing 1990, theorem 1). It is present from its
// addition to the next removal. Every `true` must fall inside that period, and every `false` and
// every other removal outside it.
//
// So the addition should be late and the removal early. Let `latest` be the last gap before the
// addition or any `true` ends, and `soonest` the first gap after the addition and every `true` have
// begun.
// - If some removal reaches a gap from `soonest` to `latest`, put the addition, all `true`s and the
//   removal in that gap. Every other operation can then go before or after them.
// - Otherwise add in `latest`, and use the removal that can follow first. No other choice is better
//   for the operations that must fall outside.
//
// An unknown addition that was never observed is left out, which keeps a legal order legal. An
// unknown removal happens where it helps, or never. An unknown `contains` is ignored.
//
// Cost: O(n log n), of which only the ranking of events is more than linear.
// Implemented in fast_set.cpp.
FastVerdict decide_set(std::span<const CollectionOperation> operations);

// Decides a set with `add v` and reads of the whole set, where each value is added at most once, as
// in Jepsen's set workload. It accepts insert and read_all, with contents in any order.
//
// The set only grows, so the reads, sorted by size, must form a chain by inclusion. The chain shows
// between which reads each value was added, and it remains to check that against real time
// (growing_reads.hpp). If each of two reads has a value that the other lacks, they and the two
// additions are a counterexample. A value that was never added is a violation by itself, and a
// duplicate within a read is ignored.
//
// Cost: O(n log n) for ranking events; linear beyond, in the operations and in the sizes of reads.
// Implemented in fast_set_reads.cpp.
FastVerdict decide_set_reads(std::span<const CollectionOperation> operations);

// Decides a list with `append v` and reads of the whole list, where appended values are distinct.
// It accepts insert and read_all, with contents from first to last.
//
// The list grows only at its end, so every read must be a prefix of the longest one, which gives
// the order of all observed appends. It remains to check that order against real time
// (growing_reads.hpp). If two reads diverge, they and the two values at their first difference are
// a counterexample. A duplicate within a read, or a value that was never appended, is a violation
// by itself.
//
// Cost: O(n log n) for ranking events; linear beyond, in the operations and in the sizes of reads.
// Implemented in fast_list.cpp.
FastVerdict decide_list(std::span<const CollectionOperation> operations);

}  // namespace faultrig
