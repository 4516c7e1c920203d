#include "workloads/stop_on_anomaly.hpp"

namespace faultrig {

RunHooks StopOnAnomaly::attach(RunParts&) { return {.on_event = true, .has_seen_enough = true}; }

void StopOnAnomaly::on_event(const Event& event) { online_.feed(event); }

Stop StopOnAnomaly::has_seen_enough() {
  const std::string& violation = online_.violation();
  return violation.empty() ? Stop() : Stop(violation);
}

}  // namespace faultrig
