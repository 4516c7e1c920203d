// Starts the services of a compose file and watches them until the run can begin: which ports they
// open, what responds there, and who is connected to whom.
//
// Cost: a few reads of /proc for each node ten times a second, and probes twice a second.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/compose/client_choice.hpp"
#include "live/docker/service_cluster.hpp"

namespace faultrig::live {

struct ServiceSurveyContext {
  LiveCluster& cluster;
  ServiceCluster& services;  // the same object
  const RunFolder& folder;
  std::chrono::milliseconds timeout;
  std::function<bool()> is_cancelled;
  // Gets the reason if a start takes long. Only the timeout can tell that from a wrong port.
  std::function<void(const std::string&)> on_slow_start;
};

// Starts and probes the services, and returns the clients chosen for them, or nothing if it was
// cancelled. Throws EnvironmentError if they are not ready within the timeout, and whatever
// choose_clients throws.
std::optional<ClientChoice> survey_services(const ServiceSurveyContext& parts,
                                            const ClientPreference& wish);
// Like survey_services, for clients that need no probe because their ports are set already. Returns
// false if it was cancelled.
bool await_services(const ServiceSurveyContext& parts);

}  // namespace faultrig::live
