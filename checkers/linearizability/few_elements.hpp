// Looks for a violation among one or two values of a queue or stack, which is where most show.
//
// Dropping all operations on some elements keeps a history linearizable (models/collection.hpp), so
// a violation among the rest is one of the whole history. Each value is checked alone and then in
// pairs, the rarest first, with a budget in proportion to the number of operations.
//
// Cost: linear for each subset. It stops once the subsets add up to ten times the history's length.
#pragma once

#include <optional>
#include <span>

#include "checkers/linearizability/decision.hpp"

namespace faultrig {

// Returns the violation, or nullopt if it finds none, which proves nothing.
std::optional<Decision> contradiction_of_few_elements(AnyModel& model,
                                                      std::span<const Interval> intervals,
                                                      const SearchLimits& limits);

}  // namespace faultrig
