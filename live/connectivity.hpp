// Measures which hosts can connect to which, for many pairs at once.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/client_network.hpp"
#include "live/switch/descriptor.hpp"
#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

struct ProbePair {
  std::string from;
  std::string to;
  const NetworkNamespace* space;  // the network namespace of `from`; null for our own
  NodeAddress address;            // the address of `to`
};

// Opens a TCP connection over every pair and waits for all of them together, `timeout` at most (a
// thousand pairs at a time). The connections are closed again. Throws EnvironmentError.
Connectivity measure_connectivity(const std::vector<ProbePair>& pairs,
                                  std::chrono::milliseconds timeout);

// Opens a non-blocking TCP socket in the current network namespace. Throws EnvironmentError.
Descriptor open_socket_here();

}  // namespace faultrig::live
