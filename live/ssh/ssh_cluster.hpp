// Backend `ssh`: every node runs on its own remote host, where an agent starts it and injects the
// faults. Clients connect from this host, which is the only client host, c1.
//
// All traffic uses the hosts' real network. So links are cut at the receiver
// (live/agent/packet_filter.hpp), and the available faults depend on the hosts' kernels. IPv4 only.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "live/backends.hpp"
#include "live/client_network.hpp"
#include "live/ssh/hosts.hpp"

namespace faultrig::live {

// Returns why no host can support the capability, with a remedy, or an empty string if some can.
std::string ssh_cannot(Capability capability);

std::unique_ptr<LiveCluster> make_ssh_cluster(const SshOptions& options, const ClusterParts& parts);

}  // namespace faultrig::live
