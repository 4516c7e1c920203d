// Plans the containers for a compose file's services on our switch: their commands, their mounts
// and the host names by which they find each other.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "live/compose/services.hpp"
#include "live/docker/node_containers.hpp"
#include "live/docker/service_storage.hpp"

namespace faultrig::live {

// A service that does its work and exits. It runs in the network namespace of a node.
struct JobContainer {
  const ServicePlan* service;
  ContainerPlan container;  // without its network
  std::size_t machine;      // the index of that node
  HealthCheck check;
};

struct ServiceContainers {
  NodeContainers nodes;
  std::vector<HealthCheck> checks;  // one for each node, in order
  std::vector<JobContainer> jobs;
  std::vector<SharedDisk> shared_disks;
  std::vector<std::string> notes;  // for the user
};

// Plans the containers, finds or builds their images, and creates their folders. `services` must
// outlive the result. Throws EnvironmentError if an image is missing or fails to build, or if a
// folder is too large to copy.
ServiceContainers plan_services(const Services& services, const ClusterParts& parts,
                                const EngineClient& engine, const RunContainers& run,
                                const std::map<std::string, Ipv4>& addresses,
                                const std::vector<NodeName>& nodes);

}  // namespace faultrig::live
