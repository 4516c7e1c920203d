// synod for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/synod/synod_node.hpp"

namespace faultrig::synod {

SimulatedTarget simulated_target() {
  return simulated_target_of<SynodNode>("synod", config_options(), bugs_named);
}

}  // namespace faultrig::synod
