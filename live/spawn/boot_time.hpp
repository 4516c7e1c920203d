// Gives each node its own uptime, so that a program that compares the monotonic clocks of two nodes
// fails as it would between real hosts.
//
// Source: time_namespaces(7).
#pragma once

#include <chrono>
#include <string>

#include "harness/plan/plan.hpp"

namespace faultrig::live {

// Returns the node's uptime, between a minute and 400 days, as determined by the plan's seed.
std::chrono::seconds time_since_boot(const RunPlan& plan, const std::string& node);

// Adds `since_boot` to the monotonic and boot clocks of the processes that this thread forks from
// now on. Does nothing for zero. Returns false and sets errno, with nothing changed, if the kernel
// or our privileges do not allow it. Throws EnvironmentError if it fails halfway.
bool separate_boot_time(std::chrono::seconds since_boot);

}  // namespace faultrig::live
