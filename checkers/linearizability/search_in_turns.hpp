// Alternates the general search (search.hpp) with a specialized one: read_to_read.hpp for banks,
// and order_repair.hpp for sets and multiple registers. A counter is instead searched with a short
// pending window first (pending_window.hpp).
//
// There is no telling which search will finish first, so they take turns with doubling budgets,
// each resuming where it stopped. The general one starts, since it decides small histories at once.
// Cost: a small multiple of what the faster one would take alone.
#pragma once

#include <span>

#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// Returns the result of whichever search decides first.
Decision search_in_turns(AnyModel& model, std::span<const Interval> intervals,
                         const SearchLimits& limits);

}  // namespace faultrig
