// A phone-sized version of `close_up_chart` (reports/chart.hpp). A page contains both, and shows
// the one that fits.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "reports/chart.hpp"

namespace faultrig {

// Draws the operations of a counterexample as an SVG timeline that fits a phone, and highlights the
// one with event index `impossible`. The parameters are those of `close_up_chart`.
std::string narrow_close_up_chart(std::span<const Operation> operations, std::int64_t impossible,
                                  const ActiveFaults* faults,
                                  const std::map<std::int64_t, std::string>& labels = {},
                                  std::span<const OrderEdge> ties = {});

}  // namespace faultrig
