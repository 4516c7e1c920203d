// Ends a run's main phase at the first certain violation, by feeding each event to the workload's
// online checker as it happens.
#pragma once

#include "harness/run/run_observer.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

class StopOnAnomaly final : public RunObserver {
 public:
  // `workload` must outlive this. Requires workload.online.
  explicit StopOnAnomaly(Workload& workload) : online_(*workload.online) {}
  void follow(RunParts& parts, RunCallbacks& callbacks) override;

 private:
  OnlineChecker& online_;
};

}  // namespace faultrig
