// From the services of a compose file to containers on our switch: what each runs, what it finds in
// its file system, and by which names it knows the others.
//
// Every run begins with empty volumes and ends without them. A folder of this machine that a node
// may write to is a copy of the run's own, so a run changes nothing of the user's.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "live/compose/services.hpp"
#include "live/docker/node_containers.hpp"

namespace faultrig::live {

// A service that does its work and ends. It runs on the machine of a node.
struct JobContainer {
  const ServicePlan* service;
  ContainerPlan container;  // without its network
  std::size_t machine;      // the place of that node
  HealthCheck check;
};

struct ServiceContainers {
  NodeContainers nodes;
  std::vector<HealthCheck> checks;  // of the nodes, in their order
  std::vector<JobContainer> jobs;
  std::vector<std::string> notes;  // for the user
};

// Finds or builds the images and makes the folders. `services` must outlive what comes back. Throws
// EnvironmentError: an image that is not there or does not build, a folder too large to copy.
ServiceContainers plan_services(const Services& services, const ClusterParts& parts,
                                const EngineClient& engine, const RunContainers& run,
                                const std::map<std::string, Ipv4>& addresses,
                                const std::vector<NodeName>& nodes);

}  // namespace faultrig::live
