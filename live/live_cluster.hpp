// A cluster of real processes, together with the network over which its clients reach it.
#pragma once

#include "harness/cluster.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

class LiveCluster : public Cluster, public ClusterDiagnostics, public ClientNetwork {
 public:
  // The name that the node's platform knows it by, such as "pod db-0"; empty if there is none.
  virtual std::string platform_name(const NodeName& /*node*/) { return ""; }
};

// Why a cluster of containers or remote hosts does not support an operator's faults.
inline constexpr const char* needs_local_backend =
    "it needs programs that run on this host, as with `--backend local`";

}  // namespace faultrig::live
