// Checks each independent part of an object by itself (see PartAccess in models/model.hpp).
//
// A linearization of the object, restricted to one part, is a linearization of that part. So a
// violation in one part is a violation of the object, however hard the others are, and each part
// gets a small budget until all have been tried. If every operation touches a single part, the
// converse holds too (Herlihy and Wing 1990, theorem 1), and the parts' linearizations merge into
// one. Otherwise linearizable parts prove nothing.
//
// A part that is overwritten is checked as a register (register/register_search.hpp). For a part
// that is added to, only the bounds are checked (`read_beyond_bounds`).
//
// Cost: that of the registers, and O(n log n) for sums.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/layout.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// Returns the decision for the object, or nullopt if its parts do not settle it.
std::optional<Decision> decide_by_parts(AnyModel& model, std::span<const Interval> intervals,
                                        const SearchLimits& limits);

// Finds reads of a sum (a counter or an account) that lie outside the possible range, and returns
// the index of the first to complete. Returns nullopt if there is none, or if sums might overflow.
//
// At any moment, the sum includes the additions that have completed, and may include any that have
// begun, including those with unknown outcomes. The upper bound takes the former plus the positive
// ones among the latter, and a read may not exceed the highest bound during its interval. The lower
// bound is symmetric. Whether some subset of the additions gives exactly the value read is not
// checked. Cost: O(n log n).
std::optional<std::size_t> read_beyond_bounds(std::int64_t initial,
                                              std::span<const PartAccess> accesses,
                                              std::span<const Span> spans);

}  // namespace faultrig
