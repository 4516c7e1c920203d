// Starts the services of a compose file ahead of the run, and completes the provisional manifest
// with the clients and the source of roles that fit what the services turn out to be.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/store.hpp"
#include "live/client_network.hpp"
#include "live/clients/client_run.hpp"
#include "live/node_client.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

// The parts of a target that may change once its services are running.
struct StartedTarget {
  TargetManifest manifest;
  live::ClientMaker clients;
  std::set<NodeName> unasked = {};     // nodes to which no client is assigned
  bool leader_needs_refusals = false;  // see AcknowledgedLeader
};

struct ServiceStartParts {
  live::LiveCluster& cluster;
  const RunPlan& plan;
  const RunFolder& folder;
  const Cancellation& cancellation;
  std::shared_ptr<live::ClientRun> client_run;
  bool is_quiet;
};

// Starts the services and updates `target`, if the cluster comes from a compose file. If they do
// not become ready, the cluster keeps the error for the run to record. Throws UsageError if the
// user has to choose the clients.
void start_services(const ServiceStartParts& parts, StartedTarget& target);

}  // namespace faultrig
