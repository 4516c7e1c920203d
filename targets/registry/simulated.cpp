// registry for a simulation (harness/node/simulated_target.hpp).
#include "targets/kit/option_order.hpp"
#include "targets/registry/service_node.hpp"

namespace faultrig::registry {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<ServiceNode>("registry", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"renew_ms", &Config::renew_ms, "ttl_ms", &Config::ttl_ms,
                        "an instance that is there would be forgotten"});
  return target;
}

}  // namespace faultrig::registry
