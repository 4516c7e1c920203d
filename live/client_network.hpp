// The interfaces of a live cluster and of the network through which its clients reach it. Client
// sockets are opened on client hosts inside the run's network, so that their links can be cut too.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/clock/run_time.hpp"

namespace faultrig::live {

struct NodeAddress {
  std::string ip;  // "10.77.1.1"
  std::uint16_t port;
};

class ClientNetwork {
 public:
  virtual ~ClientNetwork() = default;
  // Returns a new non-blocking TCP socket on client host number `worker` modulo the number of
  // client hosts. The caller owns the descriptor. Throws EnvironmentError.
  virtual int open_client_socket(int worker) = 0;
  virtual NodeAddress address_of(const std::string& node) const = 0;
  // Returns the clock by which clients measure their timeouts.
  virtual const RunClock& run_clock() const {
    static constexpr RunClock normal;
    return normal;
  }
  // Returns the command prefix that makes a client program follow a fast clock.
  virtual std::vector<std::string> client_launcher() const { return {}; }
  // Whether a node has lost its address during the run, as a deleted pod does.
  virtual bool has_replaced_nodes() const { return false; }
  // Returns a descriptor of the network namespace of `worker`'s client host, which lives as long as
  // the network, or -1 if clients use our own namespace.
  virtual int client_space(int worker) const {
    (void)worker;
    return -1;
  }
};

// A cluster of real processes, together with the network over which its clients reach it.
class LiveCluster : public Cluster, public ClusterDiagnostics, public ClientNetwork {
 public:
  // The name that the node's platform knows it by, such as "pod db-0"; empty if there is none.
  virtual std::string platform_name(const NodeName& /*node*/) { return ""; }
};

// Why a cluster of containers or remote hosts does not support an operator's faults.
inline constexpr const char* needs_local_backend =
    "it needs programs that run on this host, as with `--backend local`";

}  // namespace faultrig::live
