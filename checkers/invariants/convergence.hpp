// Checkers for eventually consistent stores: replicas converge, keep what was added, and do not
// bring back what was deleted.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// Eventual consistency: when nobody writes any more and replicas had time, all of them show the
// same. Among the final reads of a key that begin after its last mutation has ended, all show one
// value; lists are compared as sets.
//
// Operations: reads (read, get) with input "final" and final_read; everything else mutates. What
// has failed never happened. An unknown mutation may take effect between two final reads, and
// whoever is asked later then shows it: the values and elements that it would bring are left out of
// the comparison, and a key whose unknown mutation may remove something from a set, or do what is
// not known here, is not checked. Two values of which no unknown mutation could bring either are a
// disagreement, whatever the unknown ones do. What all show is no matter of this checker.
//
// Source: Vogels, "Eventually Consistent" (CACM 2009). Cost: O(n log n) in the values shown.

std::unique_ptr<Checker> make_convergence_checker();

// Sets that were added to from everywhere, after everything has come together: every acknowledged
// element is in every final read of its set, and nothing is there that nobody has added.
//
// Operations: add (value: the element, added once in a history), read and final_read (value: a
// list), delete (empties the set of its key). Only final reads are checked; what an earlier one
// shows may be old. An element is owed when its add was ok and no deletion may have come after it:
// each that did not fail ended, ok, before the add began. Cost: linear in the elements shown.
//
// Source: the shopping cart of DeCandia et al., "Dynamo" (SOSP 2007), section 2.3; Jepsen, set.
// Implemented in cart.cpp.

inline constexpr const char* final_read = "final_read";

class CartChecker final : public Checker {
 public:
  std::string name() const override { return "cart"; }
  Verdict check(const History& history, const CheckBudget& budget) const override;
};

// Deleted stays deleted: registers that are written and deleted, and values that come back.
//
// Operations: write (put), delete, read (get); nil is no value. A read may show no value of which
// every write had ended, ok, before a deletion began that was acknowledged before the read began; a
// write that is unknown, or overlaps the deletion or comes after it, explains its value. Nor may it
// show a value that had been written by then, and that an earlier read did not find; but an unknown
// deletion may just have reached the one who was asked first. Nor one that nobody wrote. And it
// finds something where a write was acknowledged before it began, and nobody has tried to delete
// the key; with `linearizable`, nobody since that write began. Eventual (the default) checks final
// reads only: what replicas show before that may be old. With `linearizable` every read is checked,
// and an unknown deletion is done once it was seen.
//
// Source: scylla#8970; Riak, deletions and tombstones. Cost: O(n log n).
// Implemented in deleted.cpp.

struct DeletedOptions {
  bool linearizable = false;
};

std::unique_ptr<Checker> make_deleted_checker(const DeletedOptions& options = {});

}  // namespace faultrig
