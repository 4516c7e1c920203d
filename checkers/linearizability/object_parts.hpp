// Objects made of parts that no operation mixes (models/model.hpp): each part is checked
// alone.
//
// Take an order of the whole and leave out all but one part: what every operation finds and leaves
// there is as before. So a part without an order convicts the whole, however hard the others are;
// and they get little until each has been asked once. Where every operation is about a single part
// the converse holds as well (Herlihy and Wing 1990, theorem 1), and the orders of the parts make
// one of the whole. Otherwise parts that have orders prove nothing.
//
// A part that is written is a register (register/register_search.hpp). One that is added to is
// looked at only as far as its bounds: no read shows more than all that may have been added by then
// allows, or less than all that must have been.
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

// Nothing where the parts do not tell.
std::optional<Decision> decide_by_parts(AnyModel& model, std::span<const Interval> intervals,
                                        const SearchLimits& limits);

// A sum that is added to and read (a counter, an account): is there a read that shows more than all
// additions that may have been before it allow, or less than all that must have been?
//
// A read takes effect at one moment of its interval. An addition that ended before that moment is
// in it; one that began before may be, and so may one of unknown outcome. The largest sum of a
// moment takes all that must be and of the others those above 0, and the read shows no more than
// the largest of its moments. Whether some choice of additions adds up to what it shows is not
// asked. Cost: O(n log n).

// The position of the first such read to end. Nothing when there is none, or when numbers are so
// large that sums might wrap round.
std::optional<std::size_t> read_beyond_bounds(std::int64_t initial,
                                              std::span<const PartAccess> accesses,
                                              std::span<const Span> spans);

}  // namespace faultrig
