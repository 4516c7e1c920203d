// snapshot for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/snapshot/snapshot_node.hpp"

namespace faultrig::snapshot {

SimulatedTarget simulated_target() {
  return simulated_target_of<SnapshotNode>("snapshot", config_options(), bugs_named);
}

}  // namespace faultrig::snapshot
