// indexed_kv for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/indexed_kv/index_node.hpp"

namespace faultrig::indexed_kv {

SimulatedTarget simulated_target() {
  return simulated_target_of<IndexNode>("indexed_kv", config_options(), bugs_named);
}

}  // namespace faultrig::indexed_kv
