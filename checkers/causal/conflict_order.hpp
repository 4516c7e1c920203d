// The order of writes that reads imply: among the writes of its key in a read's causal past, the
// one that it returned must be the last.
//
// Suppose that a read returned the write t, and has another write s of the key in its past.
// - If t causally precedes s, the read returned an overwritten value (WriteCORead).
// - If they are concurrent, any order that all sessions agree on has s before t. This is the
//   conflict order CF of Bouajjani, Enea, Guerraoui, Hamza, POPL 2017.
// - If s already precedes t, nothing follows.
//
// Only the last write of each session matters, since session order puts the others before it (as in
// AWDIT, Mathur et al., PLDI 2025, whose "causal consistency" is causal convergence here). A read
// of the initial value must have no write of the key in its past (WriteCOInitRead).
//
// For each session, the last writes are tracked as its clock advances, or found by binary search if
// it has few reads. Cost: O(k * n) time for k sessions, and as much memory for the edges.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/causal/causal_order.hpp"
#include "checkers/causal/causal_proof.hpp"

namespace faultrig {

struct ConflictOrder {
  // A stale read, and a write in its past that is newer than the value that it returned.
  struct Stale {
    std::uint32_t read;
    std::uint32_t newer;
  };
  std::vector<Stale> overwritten;   // WriteCORead; the first few in order of invocation of the read
  std::vector<Stale> initial;       // WriteCOInitRead; likewise
  std::vector<ConflictEdge> edges;  // between concurrent writes; only those not implied
  bool is_complete = true;          // false if the budget ran out
  std::uint64_t steps = 0;
};

struct CausalLimits {
  std::uint64_t steps;
  std::size_t bytes;
};

// Computes the conflict edges, and finds the stale reads.
ConflictOrder conflict_order(const CausalHistory& history, const CausalOrder& order,
                             const CausalLimits& limits);

// Searches session order, reads-from and `edges` for a short cycle (CyclicCF, CyclicCO). Returns an
// empty proof if there is none. The proof lacks the premises of its conflict edges.
CausalProof find_cycle(const CausalHistory& history, std::span<const ConflictEdge> edges,
                       std::string_view pattern, std::uint64_t& steps);

}  // namespace faultrig
