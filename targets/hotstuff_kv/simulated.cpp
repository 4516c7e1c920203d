// hotstuff_kv for a simulation (harness/node/simulated_target.hpp).
#include "targets/hotstuff_kv/hotstuff_node.hpp"
#include "targets/kit/liars.hpp"
#include "targets/kit/option_order.hpp"

namespace faultrig::hotstuff_kv {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<HotstuffNode>("hotstuff_kv", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"tick_ms", &Config::tick_ms, "view_ms", &Config::view_ms,
                        "an honest leader must propose before the others give it up"});
  target.check = [check_order = target.check](const NodeSettings& settings,
                                              const Surroundings& around) {
    check_order(settings, around);
    const Config config = config_from(settings, config_options(), "hotstuff_kv");
    check_liars({config.silent, config.equivocates, config.forks}, around.nodes,
                "`silent`, `equivocates` and `forks`");
  };
  return target;
}

}  // namespace faultrig::hotstuff_kv
