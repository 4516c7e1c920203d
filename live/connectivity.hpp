// Measures who reaches whom: connections over many pairs of machines at once.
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
  const NetworkNamespace* space;  // of `from`; nullptr: where we are
  NodeAddress address;            // of `to`
};

// Opens a TCP connection over every pair and waits for all of them together, `timeout` at most (a
// thousand pairs at a time). The connections are closed again. Throws EnvironmentError.
Connectivity measure_connectivity(const std::vector<ProbePair>& pairs,
                                  std::chrono::milliseconds timeout);

// A client's non-blocking TCP socket, where we are. Throws EnvironmentError.
Descriptor open_socket_here();

}  // namespace faultrig::live
