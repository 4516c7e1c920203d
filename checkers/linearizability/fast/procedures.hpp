// The polynomial procedures, one for each kind of collection.
#pragma once

#include <span>

#include "checkers/linearizability/fast/collection_operation.hpp"

namespace faultrig {

// A first-in-first-out queue whose enqueued values are distinct.
//
// Value a must enter before b (a -> b) when a's enqueue precedes b's, or a's dequeue b's; a value
// never dequeued counts as dequeued last. What contradicts itself is found in pairs:
//
//     a   |-enqueue-|                          |-dequeue-|        overtaken: a -> b by enqueues,
//     b               |-enqueue-| |-dequeue-|                     b -> a by dequeues
//
// Claim: with every value's life in order (value_lives.hpp) and no such pair, the queue is
// linearizable. First trim what is no choice: an enqueue takes effect before its dequeue ends, a
// dequeue after its enqueue begins. Then `->` has no cycle: each of its two parts is an interval
// order (transitive, and p < q, r < s imply p < s or r < q), so a shortest cycle alternates
// a1 <enqueue a2 <dequeue a3 <enqueue a4 <dequeue ..., and a1 <enqueue a4 or a3 <enqueue a2 closes
// a cycle of two. In any order of the values that keeps `->`, let each enqueue and each dequeue
// take effect as early as it can: that is never too late, since what held it up began before it
// ended.
//
// A sighting of emptiness acts as a value enqueued and dequeued in one point. So it must find a gap
// in which no value is certainly present (value_lives.hpp), or a cycle of two arises; any such
// gap will do, since with points the two parts are interval orders still.
//
// (The patterns VFresh, VRepet, VOrd and VWit of Henzinger, Sezgin and Vafeiadis 2013,
// "Aspect-oriented linearizability proofs", section 4; Bouajjani, Emmi, Enea and Hamza 2015.)
//
// Cost: O(n log n), of which only the ranking of events is more than linear.
// Implemented in fast_queue.cpp.

// insert is enqueue, remove is dequeue. Throws as rank_events.
FastVerdict decide_fifo_queue(std::span<const CollectionOperation> operations);

// A last-in-first-out stack whose pushed values are distinct.
//
// An order is legal when the presences [push, pop] of values are nested or apart, never crossing.
// A value is certainly present between the end of its push and the begin of its pop, if there is
// such a time; if not, push and pop can follow each other at once and the value disturbs nobody.
// Leave those out, and look at the gaps which nobody's certain presence covers:
//
//     a   |push|~~~~~~~~~~~~~~~~~|--pop--|                          ~ certain presence
//     b         |-push-|~~~~~~|-pop-|                  |push|~~~|pop|   c
//     uncovered ........                  .................      ....
//
// Claim 1. A gap that nobody covers parts the history: it is linearizable exactly when the values
// that are certainly present before and those certainly present after are so separately. For in a
// legal order whatever the former did after the gap can be moved to its near edge, and whatever the
// latter did before it to the far edge: moves that keep their order never make presences cross.
//
// Claim 2. Between two uncovered gaps with none in between (a component) the stack is never empty,
// so that one value lies at the bottom all the while: it was pushed in or before the first gap and
// popped in or after the second. Without such a candidate there is no legal order. With one, it may
// be left out: a legal order of the others, moved likewise between the two gaps, fits inside it. So
// every candidate will do, and leaving one out makes no other lose its place.
//
// Together: a value can be peeled off whenever there is an uncovered gap in its push and one in its
// pop (one never popped needs the former alone). Peeling uncovers more gaps. All peeled: a legal
// order, built from the outside in. Some stuck: their components have no candidate, no legal order.
//
// A stuck component shows its contradiction in a chain of values that covers it from end to end, as
// few as possible: they alone form the same component, and none of them is a candidate. That is
// shrunk until no value can be left out.
//
// A sighting of emptiness needs an uncovered gap before any peeling; by claim 1 any one will do.
//
// The scheme, to leave out values that cannot matter, is Lee and Mathur's (2025, "Efficient
// decrease-and-conquer linearizability monitoring"); the claims are argued here for themselves,
// since published arguments for stacks have had gaps (Abdulla, Grahn, Jonsson, Krishna and Mishra
// 2025, "Efficient linearizability monitoring", gives counter-examples to earlier ones).
//
// Cost: O(n log n).
// Implemented in fast_stack.cpp.

// insert is push, remove is pop. Throws as rank_events.
FastVerdict decide_stack(std::span<const CollectionOperation> operations);

// A bag (unordered queue) whose inserted values are distinct: any present value may come out.
//
// Values do not see each other, so all that can go wrong is one value's life (value_lives.hpp) and
// a sighting of emptiness while some value is certainly present (value_lives.hpp).
//
// Why a free choice of uncovered gaps for the sightings suffices: at such a gap every value either
// may be inserted later (its insert ends later) or can be removed before (its remove began before).
// Put it after the gap if the former holds, else before: for later gaps "before" holds for more
// values, so the choices agree, and each value has what lies between two neighbouring sightings to
// itself, which its insert and its remove reach both.
//
// Cost: O(n log n), of which only the ranking of events is more than linear.
// Implemented in fast_bag.cpp.

// Takes insert, remove and saw_empty. Throws as rank_events.
FastVerdict decide_bag(std::span<const CollectionOperation> operations);

// Whether a bag is linearizable if removals of unknown outcome took the values that nobody got.
//
// The earliest such removal takes the value whose insertion ended first, and so on. If any
// assignment leaves the bag empty at some time, then at least as many of those removals have begun
// as such insertions have ended, and so this one does too. False if decide_bag is not applicable
// for another reason. Cost: O(n log n).
bool unknown_removals_explain_bag(std::span<const CollectionOperation> operations);

// A set with `add v`, `remove v` and `contains v`, each value added at most once. Removing a value
// that is not there does nothing.
//
// A set is one object a value, and a history is linearizable exactly when each object's part is
// (Herlihy and Wing 1990, theorem 1). One value is present from its addition to the first removal
// thereafter; every `true` must fall between, every `false` and every other removal outside.
//
// The addition is best late, the removal early; the former wins unless a removal can follow so soon
// that nothing need fall between but the `true`s:
//
//   no later than   the addition may end, and the first `true` ends                  (latest)
//   the removal     not before the last `true` begins, nor the addition                (soonest)
//   some removal reaches a gap of soonest ... latest: add, `true`s and removal all in that gap, and
//     every other operation has a place before or after it in its own time;
//   else add in `latest`, and the removal that can follow first: for everything that must fall
//     outside, a later addition or a later removal is no better.
//
// Unknown outcomes: an addition nobody saw never happened, as if so an order that is legal stays
// so; a removal happens where it is of use, or never; a question without an answer claims nothing.
//
// Cost: O(n log n), of which only the ranking of events is more than linear.
// Implemented in fast_set.cpp.

// Takes insert, remove, saw_present and saw_absent, all with a value. Not applicable where a value
// was added twice and the others do not contradict themselves. Throws as rank_events.
FastVerdict decide_set(std::span<const CollectionOperation> operations);

// A set with `add v` and reads of the whole set, each value added at most once: Jepsen's set
// workload.
//
// The set only grows, so reads must be a chain by inclusion; sorted by size, each must hold all
// that the one before it held. The chain says between which reads a value came, and what is left is
// whether that keeps real time (growing_reads.hpp). Two reads neither of which holds the other have
// a value each that the other lacks, and the four contradict themselves. A value that nobody added
// is a contradiction by itself; one listed twice in a read of a set is there, no more.
//
// Cost: O(n log n) for ranking events; linear beyond, in the operations and in the sizes of reads.
// Implemented in fast_set_reads.cpp.

// Takes insert and read_all, contents in any order. Throws as rank_events.
FastVerdict decide_set_reads(std::span<const CollectionOperation> operations);

// A list with `append v` and reads of the whole list, appended values distinct.
//
// The list only grows at its end, so every read is a prefix of the longest one, which thereby tells
// the order of all appends that anybody saw. What is left is whether that order keeps real time
// (growing_reads.hpp). Reads that are no prefixes of one another differ in a first place, and the
// two values there contradict the two reads. A value read twice, or one that nobody appended, is a
// contradiction by itself.
//
// Cost: O(n log n) for ranking events; linear beyond, in the operations and in the sizes of reads.
// Implemented in fast_list.cpp.

// Takes insert and read_all, contents from first to last. Throws as rank_events.
FastVerdict decide_list(std::span<const CollectionOperation> operations);

}  // namespace faultrig
