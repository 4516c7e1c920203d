// The table [docker] of a plan.
#pragma once

#include <optional>
#include <string>

#include "harness/plan/plan.hpp"

namespace faultrig::live {

enum class DockerNetwork { switch_network, bridge };

struct DockerOptions {
  // "switch" puts faultrig's own devices into the containers, and needs root and a local engine.
  // "bridge" uses a Docker network, and needs only the socket of an engine anywhere
  // (docker_cluster.hpp). If absent, the switch is used where possible, and otherwise a bridge.
  std::optional<DockerNetwork> network;
  // For a bridge: the Docker host's address, at which the nodes' ports are published and reached.
  // If empty, we use whatever works without leaving that host.
  std::string address;
  bool boot_times = true;   // on the switch, each node has its own uptime, drawn from the seed
  bool trap_waits = false;  // on the switch, waits for a wall-clock time follow the node's clock
  bool has_clock_faults = false;
  bool has_disk_faults = false;  // power failures included
};

// Reads the table. Its key `names` replaces n1, n2 ... with other node names, such as those of a
// compose file's services. Throws UsageError.
DockerOptions docker_options(const RunPlan& plan);

}  // namespace faultrig::live
