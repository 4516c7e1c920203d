// The control run for IDs that may come from the wall clock. Those repeat only if the clock shows a
// time again, and a run's few random clock faults may all be drifts or miss the right node.
//
// Cost: for a campaign, one run of up to 6 s.
#pragma once

#include <atomic>

#include "campaign/control_result.hpp"

namespace faultrig {

// It is thread-safe.
class RepeatedTimeControl {
 public:
  // Makes the control run if this is the first valid run of `unique_ids` with random clock faults.
  // `plain` is the run's plan without instruments.
  ControlResult check(const Trial& trial, RunPlan plain, const TargetManifest& manifest,
                      const MakeControlRun& make);

 private:
  std::atomic<bool> has_run_ = false;
};

}  // namespace faultrig
