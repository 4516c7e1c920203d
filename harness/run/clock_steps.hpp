// The end of a fault that set a clock ahead sets it back. A generator of IDs or timestamps must
// then refuse to serve until its clock has passed the last time that it used.
#pragma once

#include <algorithm>
#include <chrono>
#include <span>

#include "harness/faults/fault_injector.hpp"

namespace faultrig {

// Returns how long after `healed` a clock may still be behind a time that it has shown before.
inline Duration time_to_undo_clock_steps(std::span<const FaultRecord> faults, Time healed) {
  Duration longest{};
  for (const FaultRecord& fault : faults) {
    if (fault.family != "clock" || !fault.order.is_map()) continue;
    const Duration step = std::chrono::milliseconds(fault.order.integer_or("offset_ms", 0));
    longest = std::max(longest, fault.ended.value_or(healed) + step - healed);
  }
  return longest;
}

}  // namespace faultrig
