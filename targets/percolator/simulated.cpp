// percolator for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/percolator/percolator_node.hpp"

namespace faultrig::percolator {

SimulatedTarget simulated_target() {
  return simulated_target_of<PercolatorNode>("percolator", config_options(), bugs_named);
}

}  // namespace faultrig::percolator
