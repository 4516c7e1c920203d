// The Docker bridge network of one run, and the helper container that holds a node's address on it.
#pragma once

#include <filesystem>
#include <string>

#include "live/docker/containers.hpp"
#include "live/docker/leftovers.hpp"

namespace faultrig::live {

struct BridgeNetwork {
  std::string name;
  std::string gateway;  // the bridge's own address on the Docker host; may be empty
};

// Creates the network, which is removed with the run's containers. Docker chooses the subnet and
// the addresses, so that concurrent runs do not collide. Throws EnvironmentError.
BridgeNetwork make_bridge_network(const EngineClient& engine, const std::string& run,
                                  const Value& labels);

// Returns whether the address belongs to this host.
bool is_address_of_ours(const std::string& ip);

// Plans a node's helper container on that network. Throws EnvironmentError if its image cannot be
// built.
ContainerPlan plan_helper(const EngineClient& engine, const RunContainers& run,
                          const std::filesystem::path& programs, const NodeName& node,
                          const BridgeNetwork& network);

}  // namespace faultrig::live
