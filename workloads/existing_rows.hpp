// Lets the `set` workload run against a table that already has rows, as an application's often has.
//
// The clients read once before they add anything. What that read shows is left out of every read,
// and the elements that they add lie above its numbers. Cost: a lookup for each element of a read.
#pragma once

#include "workloads/workload.hpp"

namespace faultrig {

// Requires the `set` workload without a script. The adds begin after `first_read_timeout`, even if
// no read has succeeded.
void ignore_existing_rows(Workload& workload, Duration first_read_timeout);

// Whether a first read that ended so is worth repeating. A list may not exist before its first
// element, so only a system that is unavailable is asked again.
bool should_repeat_first_read(const Event& completion);

}  // namespace faultrig
