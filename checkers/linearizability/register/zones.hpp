// Decides a register whose written values are distinct, in O(n log n). Each read identifies its
// write, so only the order of the values remains to be found (Gibbons and Korach 1997, "Testing
// shared memories", section 4: zones of clusters).
//
// A cluster is a write with all that saw it. A cas joins the cluster of what it found to that of
// what it left, with nothing in between, so the clusters that cas connect form a chain; in an order
// each chain is one block. Chain A must precede chain B when some operation of A completes before
// some operation of B is invoked, that is, when first(A) < last(B), first being the earliest
// completion and last the latest invocation in the chain. An order of the chains exists when no two
// of them must precede each other. (A longer cycle holds such a pair: let A have the earliest
// `first` of the cycle. Everything in it follows something there, so each `last` is later than the
// `first` of its predecessor, and so later than first(A): A must precede all of them, its own
// predecessor too.) And within a chain the order of the clusters is given, and each operation must
// fit to it.
//
// For a violation, it also finds the shortest prefix that is not linearizable, treating operations
// in flight at the cut as unknown. Linearizability is prefix-closed, so binary search finds it in
// O(n log^2 n). It ends with the first stale read, not one of the many that may follow.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/register/operation.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

struct ZonesVerdict {
  SearchResult result;
  // For a violation, the ascending indices of a few operations that contradict each other, with the
  // writers of all values that they read. The last of them to complete is the first operation at
  // which the history stops being linearizable.
  std::vector<std::uint32_t> contradiction;
};

// Decides the operations, which must be in order of invocation. Returns nullopt if a value is
// written twice, the initial value is written again, or there is a cas mismatch.
std::optional<ZonesVerdict> order_by_zones(std::span<const RegisterOperation> operations,
                                           ModelState initial);

}  // namespace faultrig
