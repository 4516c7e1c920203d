// Linearizability when each thread's order is known, but not how the threads overlapped, as in
// Lincheck's tables. Such an order is partial in a way that intervals of time cannot express.
//
// The history lets the operations of all threads overlap, and `predecessors` adds the missing
// order. A depth-first search fixes one operation after the other. It abandons a prefix as soon as
// the history is not linearizable with it, even with the remaining operations in any order. Cost:
// exponential in the number of threads at worst; meant for a few dozen operations.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns a linearizability checker that also enforces an explicit partial order. `predecessors[i]`
// lists the operations that come before operation i, by their index in the history.
// `linearizability` checks each candidate.
std::unique_ptr<Checker> make_interleavings_checker(
    std::unique_ptr<Checker> linearizability, std::vector<std::vector<std::size_t>> predecessors);

}  // namespace faultrig
