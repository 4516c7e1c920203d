// The control run for an anomaly that a node's emptied /tmp may explain. A file's name does not say
// whether it is the system's data or only its log, so the run is repeated with a /tmp that survives
// restarts. An anomaly that recurs there is the system's.
//
// Cost: at most three runs for a campaign.
#pragma once

#include <atomic>

#include "campaign/control_result.hpp"

namespace faultrig {

// It counts the control runs of a campaign, and is thread-safe.
class DiscardedDataControls {
 public:
  // Makes the control run if this run's anomaly was set aside because of a discarded file. `plain`
  // is the run's plan without instruments.
  ControlResult check(const Trial& trial, RunPlan plain, const MakeControlRun& make);

 private:
  std::atomic<int> runs_ = 0;
};

}  // namespace faultrig
