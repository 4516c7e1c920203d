// Shares a budget among independent keys, and checks them in parallel.
//
// Each round gives every undecided key more steps than the one before, and the rounds end when a
// key is refuted. Keys that run at the same time share the memory. One that lacks memory is checked
// again alone, so the results do not depend on the number of threads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <stop_token>

#include "checkers/budget.hpp"
#include "checkers/linearizability/object_judge.hpp"

namespace faultrig {

// Checks the key at this index within the limits, updates its result, and adds to its steps.
using KeyCheckFunction = std::function<void(std::size_t key, const SearchLimits& limits)>;

// Calls `judge` on the undecided keys until all are decided, one is invalid, or the budget is
// spent. `results` has an entry for each key.
void judge_in_rounds(std::span<ObjectResult> results, const CheckBudget& budget,
                     const std::stop_token& stop, const KeyCheckFunction& judge);

// Returns the total number of steps spent on all keys.
std::uint64_t steps_of(std::span<const ObjectResult> results);
// Returns whether the object was proved not to be linearizable.
bool is_contradiction(const ObjectResult& result);

}  // namespace faultrig
