// Brute-force references for the causal checker: the definitions tried on every order, the paper's
// bad patterns found by transitive closure, and an edge-by-edge check of a counterexample.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checkers/causal/causal_level.hpp"
#include "checkers/evidence.hpp"
#include "checkers/history/operation.hpp"

namespace faultrig::testing {

// Checks the level by the bad patterns of Bouajjani, Enea, Guerraoui, Hamza (POPL 2017), or by its
// formula if that paper does not cover it. For up to about 60 operations.
bool holds_by_patterns(CausalLevel level, const std::vector<Operation>& operations);

// Checks the level by trying every order that may explain the reads. For up to about 9 operations.
bool holds_by_definition(CausalLevel level, const std::vector<Operation>& operations);

// Returns what is wrong with the evidence. The result is empty if every edge holds in these
// operations, the cycle is closed, and no edge's justification is circular.
std::string flaw_of(const NotCausal& evidence, std::span<const Operation> operations);

}  // namespace faultrig::testing
