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
  RunHooks attach(RunParts& parts) override;
  void on_event(const Event& event) override;
  // Returns the online checker's violation, if it has found one, as the reason to end the main
  // phase.
  Stop has_seen_enough() override;

 private:
  OnlineChecker& online_;
};

}  // namespace faultrig
