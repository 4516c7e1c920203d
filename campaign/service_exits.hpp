// The control run for services that exited during an outage. A service may be written to exit when
// it loses a dependency, and its log cannot tell that from a bug that happened to strike then. So
// the load is repeated without outages, where no such exit is excused.
//
// Cost: for a campaign, one run for each workload and service.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "campaign/control_result.hpp"

namespace faultrig {

// It remembers the services that have had their control run, and is thread-safe.
class ServiceExitControls {
 public:
  // Makes the control run if one of the user's services ended with an error during this run's
  // faults. `plain` is the run's plan without instruments.
  ControlResult check(const Trial& trial, const RunPlan& plain, const TargetManifest& manifest,
                      const MakeControlRun& make);

 private:
  std::mutex mutex_;
  std::set<std::pair<std::string, std::string>> checked_;  // workloads and services
};

}  // namespace faultrig
