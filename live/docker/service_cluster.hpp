// The containers of a compose file while they start. They are started and observed before the run
// proper begins, because what they turn out to be decides who the nodes and the clients are.
#pragma once

#include <cstdint>
#include <exception>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {

// What the kernel shows of one container.
struct ServiceView {
  std::set<std::uint16_t> ports;        // listening ports that other hosts can connect to
  std::set<std::uint16_t> local_ports;  // bound to another address, such as 127.0.0.1
  std::map<NodeName, std::set<std::uint16_t>> peers;  // remote ports of its connections
  std::vector<std::string> processes;  // command lines, with spaces between the arguments
};

class ServiceCluster {
 public:
  virtual ~ServiceCluster() = default;

  // Returns nullptr if the nodes come from a manifest. The other functions must then not be called.
  virtual const Services* services() const = 0;
  // Starts the services that need not wait any longer, and returns those that are not ready. A
  // service that exits with status 0 before it has listened is a job, and leaves Cluster::nodes().
  // Throws EnvironmentError if a job or a health check has failed for good.
  virtual std::vector<Connectivity::Broken> advance() = 0;
  virtual ServiceView view(const NodeName& node) = 0;
  // Sets the nodes that clients use, with their ports. They move to the front of Cluster::nodes().
  virtual void set_client_ports(std::map<NodeName, std::uint16_t> ports) = 0;
  // From now on only faults stop and start nodes. The next Cluster::start of each does nothing.
  virtual void finish_start() = 0;
  // The next Cluster::probe throws `error`, so that the run records it.
  virtual void fail_start(std::exception_ptr error) = 0;
  // What was decided during the start, in sentences for the user.
  virtual std::vector<std::string> start_notes() const = 0;
};

}  // namespace faultrig::live
