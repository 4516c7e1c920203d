// Starts the services of a compose file and watches them until the run can begin: which ports they
// open, what responds there, and who is connected to whom.
//
// Cost: a few reads of /proc for each node ten times a second, and probes twice a second.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/compose/client_choice.hpp"
#include "live/docker/service_cluster.hpp"

namespace faultrig::live {

struct SurveyParts {
  LiveCluster& cluster;
  ServiceCluster& services;  // the same object
  const RunFolder& folder;
  std::chrono::milliseconds timeout;
  std::function<bool()> is_cancelled;
};

// Both throw EnvironmentError if the services are not ready within the timeout.
//
// Returns nothing if it was cancelled. Also throws what choose_clients does.
std::optional<ClientChoice> survey_services(const SurveyParts& parts, const ClientPreference& wish);
// For clients that need no probe, whose ports are set already. Returns false if it was cancelled.
bool await_services(const SurveyParts& parts);

}  // namespace faultrig::live
