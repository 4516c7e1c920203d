// Verifies that an order is a linearization. The code is deliberately simple and independent of the
// searches, so that it is all that one has to trust when a valid verdict comes with an order.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// Returns why `order`, a list of indices into `intervals`, is not a linearization, or an empty
// string if it is one.
std::string linearization_error(std::span<const std::uint32_t> order,
                                std::span<const Interval> intervals, AnyModel& model);

}  // namespace faultrig
