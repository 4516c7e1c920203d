// clocks for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/clocks/clock_node.hpp"

namespace faultrig::clocks {

SimulatedTarget simulated_target() {
  return simulated_target_of<ClockNode>("clocks", config_options(), bugs_named);
}

}  // namespace faultrig::clocks
