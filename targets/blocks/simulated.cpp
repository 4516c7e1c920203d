// blocks for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/blocks/block_node.hpp"

namespace faultrig::blocks {

SimulatedTarget simulated_target() {
  return simulated_target_of<BlockNode>("blocks", config_options(), bugs_named);
}

}  // namespace faultrig::blocks
