// Checkers for eventually consistent stores: replicas converge, keep what was added, and do not
// bring back what was deleted.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns a checker of convergence: all final reads of a key that begin after its last mutation has
// ended must return the same value. Lists are compared as sets. It does not check which value that
// is.
//
// Final reads are final_read, and read or get with the input "final". Operations other than reads
// are mutations, and failed ones are ignored. A mutation with an unknown outcome may take effect
// between two final reads, so the values and elements that it would write are left out of the
// comparison. A key is not checked if such a mutation may remove from a set, or is of an unknown
// kind. Two different values that no such mutation could have written are always a violation.
//
// Source: Vogels, "Eventually Consistent" (CACM 2009). Cost: O(n log n) in the values read.
std::unique_ptr<Checker> make_convergence_checker();

// The `f` of a read that is made after healing, when replicas have had time to converge.
inline constexpr const char* final_read = "final_read";

// Checks replicated sets after convergence: every acknowledged element is in every final read of
// its set, and no element appears that was never added.
//
// Operations: add of a unique element; read and final_read -> a list; delete, which empties the set
// of its key. Only final reads are checked, since earlier ones may be stale. An element must be
// present if its add was ok, and every delete that did not fail was acknowledged before the add
// began.
//
// Source: the shopping cart of DeCandia et al., "Dynamo" (SOSP 2007), section 2.3; Jepsen's set
// checker. Cost: linear in the elements read. Implemented in cart.cpp.
class CartChecker final : public Checker {
 public:
  std::string name() const override { return "cart"; }
  Verdict check(const History& history, const CheckBudget& budget) const override;
};

struct DeletedOptions {
  // If true, every read is checked, and a delete with an unknown outcome counts as done once a read
  // has observed it. Otherwise only final reads are checked, since earlier ones may be stale.
  bool linearizable = false;
};

// Returns a checker that deleted values of registers do not come back.
//
// Operations: write (put), delete, and read (get), which returns nil for no value. A read must not:
// - return a value whose writes were all acknowledged before a delete began, if that delete was
//   acknowledged before the read began. A write that is indeterminate, overlaps the delete or
//   follows it explains the value;
// - return a value that had already been written when an earlier read found nothing, unless an
//   indeterminate delete may have reached only the first replica;
// - return a value that was never written;
// - find nothing after a write was acknowledged, if no delete of the key was attempted (with
//   `linearizable`: none since that write began).
//
// Source: scylla#8970; Riak's tombstones. Cost: O(n log n). Implemented in deleted.cpp.
std::unique_ptr<Checker> make_deleted_checker(const DeletedOptions& options = {});

}  // namespace faultrig
