// Where the live driver gets its client sockets: on a client machine inside the run's network, so
// that client links can be cut as well.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/clock/run_time.hpp"

namespace faultrig::live {

struct NodeAddress {
  std::string ip;  // dotted
  std::uint16_t port;
};

class ClientNetwork {
 public:
  virtual ~ClientNetwork() = default;
  // A new non-blocking TCP socket on client machine number `worker` modulo their count. The caller
  // owns the descriptor. Throws EnvironmentError.
  virtual int open_client_socket(int worker) = 0;
  virtual NodeAddress address_of(const std::string& node) const = 0;
  // Clients measure their timeouts by it.
  virtual const RunClock& run_clock() const {
    static constexpr RunClock normal;
    return normal;
  }
  // What goes before the command of a client program, so that it follows a fast clock.
  virtual std::vector<std::string> client_launcher() const { return {}; }
  // Whether a node has lost its address during the run, as a deleted pod does.
  virtual bool has_replaced_nodes() const { return false; }
  // The network namespace of that client machine, a descriptor that lives as long as the network;
  // -1: clients are in ours.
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
