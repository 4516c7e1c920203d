// Balances of several accounts as one number: each times a random weight of its account, modulo
// 2^64. Where transfers lead from some balances to others, their numbers add up to the difference.
// The converse fails only by rare accident. Cost: one pass over all accesses.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/interval.hpp"

namespace faultrig {

struct SumWeights {
  std::uint64_t initial = 0;
  std::vector<std::uint64_t> of;  // each interval: what it adds, or saw
};

// Nothing unless the object is made of several sums: a single one is reached in any number of ways.
std::optional<SumWeights> sum_weights(const AnyModel& model, std::span<const Interval> intervals);

}  // namespace faultrig
