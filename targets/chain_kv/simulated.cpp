// chain_kv for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/chain_kv/chain_node.hpp"

namespace faultrig::chain_kv {

SimulatedTarget simulated_target() {
  return simulated_target_of<ChainNode>("chain_kv", config_options(), bugs_named);
}

}  // namespace faultrig::chain_kv
