// A summary of a link's packet counters, for tests.
#pragma once

#include <cstdint>

#include "harness/link_rules.hpp"

namespace faultrig {

// Returns how often a link rule interfered with a packet.
inline std::uint64_t touched(const LinkCounters& counters) {
  return counters.dropped_by_cut + counters.rejected + counters.lost + counters.dropped_by_queue +
         counters.jammed + counters.delayed + counters.duplicated + counters.reordered +
         counters.corrupted;
}

}  // namespace faultrig
