// The general search (search.hpp), and beside it what suits an object with several parts: the
// search from read to read for banks (read_to_read.hpp), the repair of an order for registers and
// sets (order_repair.hpp). A counter gets an impatient try first (patience.hpp).
//
// Nobody can tell beforehand which of two will end first, so they take turns, each going on from
// where it was, with shares that double. The general one begins: it decides small histories at
// once. Cost: a small multiple of what the better one would take alone.
#pragma once

#include <span>

#include "checkers/linearizability/decision.hpp"

namespace faultrig {

Decision search_in_turns(AnyModel& model, std::span<const Interval> intervals,
                         const SearchLimits& limits);

}  // namespace faultrig
