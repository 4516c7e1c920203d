// tablets for a simulation (harness/node/simulated_target.hpp).
#include "harness/errors.hpp"
#include "targets/kit/option_order.hpp"
#include "targets/tablets/tablet_node.hpp"

namespace faultrig::tablets {

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<TabletNode>("tablets", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "lease_ms", &Config::lease_ms,
                        "a server that is there would lose its tablets"});
  target.check = [order = target.check](const NodeSettings& settings, const Surroundings& around) {
    order(settings, around);
    if (around.nodes > 1) return;
    throw UsageError("one node serves no tablets",
                     "the first node is the master: --nodes 2 at least");
  };
  return target;
}

}  // namespace faultrig::tablets
