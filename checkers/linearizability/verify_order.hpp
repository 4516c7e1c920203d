// Is this an order that the model allows and that keeps real time? Deliberately simple, and
// ignorant of how the order was found: it is what one has to believe to believe a "valid".
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// Empty when it is; else what is wrong. `order`: numbers of intervals.
std::string what_is_wrong_with(std::span<const std::uint32_t> order,
                               std::span<const Interval> intervals, AnyModel& model);

}  // namespace faultrig
