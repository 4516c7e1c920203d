// chord for a simulation (harness/node/simulated_target.hpp).
#include "targets/chord/chord_node.hpp"
#include "targets/kit/option_order.hpp"

namespace faultrig::chord {

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<ChordNode>("chord", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "dead_ms", &Config::dead_ms,
                        "a node that is there would count as dead"});
  return target;
}

}  // namespace faultrig::chord
