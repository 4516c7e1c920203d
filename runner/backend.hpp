// Looks up the descriptions, options and capabilities of simulated and live backends by name.
#pragma once

#include <string>
#include <vector>

#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

std::string summary_of_backend(const std::string& backend);
// Throws UsageError, suggesting the closest name, if there is no such backend.
void refuse_unknown_backend(const std::string& backend, const SourcePlace& place = {});
// Validates the plan's option tables for all backends, not only the one that it runs on. Throws
// UsageError.
void check_backend_options(const RunPlan& plan);
// Returns why the backend never has this capability, or "" if at least some of its clusters do.
std::string backend_cannot(const std::string& backend, Capability capability);
// Returns why the backend cannot inject this fault and what would help, or "" if it can.
std::string obstacle(const FaultDescription& fault, const std::string& backend);
// Returns why only some of the backend's clusters support this fault, or "" if all do.
std::string partial_obstacle(const FaultDescription& fault, const std::string& backend);

// Returns the plan's options for the backend that it runs on, adding an empty table if needed.
Options& own_backend_options(RunPlan& plan);

}  // namespace faultrig
