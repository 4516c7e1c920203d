// Corrects a client program that reports a timeout as a definite failure. The update may still take
// effect, and the system would then be blamed for it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "workloads/workload.hpp"

namespace faultrig {

// Changes the workload so that a failed update whose error mentions a timeout has an unknown
// outcome. Returns a counter of such updates, which grows during the run.
std::shared_ptr<const std::int64_t> treat_timeouts_as_unknown(Workload& workload);

// Returns a warning about that many corrected updates, or "" if the count is 0.
std::string describe_misreported_timeouts(std::int64_t count);

}  // namespace faultrig
