// Decides a register with appends like any other register, by running the frontier search
// (register/register_search.hpp) over the prefixes of the observed values
// (register/growing_values.hpp).
#pragma once

#include <optional>
#include <span>

#include "checkers/linearizability/decision.hpp"

namespace faultrig {

// Returns a violation if the history has appends and a quick scan finds a stale read
// (register/missed_mutation.hpp). Otherwise returns nullopt, which proves nothing.
std::optional<Decision> stale_read_of_growing_register(AnyModel& model,
                                                       std::span<const Interval> intervals,
                                                       const SearchLimits& limits);

// Runs only the frontier search. Returns nullopt if there are no appends, if some value is not a
// string, a list or nil, or if the limits run out, since another algorithm may still succeed.
std::optional<Decision> search_growing_register(const AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits);

// Like `search_growing_register`, but alternates with a short general search, which gets through
// most linearizable histories.
std::optional<Decision> decide_growing_register(AnyModel& model,
                                                std::span<const Interval> intervals,
                                                const SearchLimits& limits);

}  // namespace faultrig
