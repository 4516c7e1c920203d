// saga for a simulation (harness/node/simulated_target.hpp).
#include "targets/kit/option_order.hpp"
#include "targets/saga/saga_node.hpp"

namespace faultrig::saga {

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<SagaNode>("saga", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"resend_ms", &Config::resend_ms, "step_ms", &Config::step_ms,
                        "a lost call must be repeated before its step has failed"});
  return target;
}

}  // namespace faultrig::saga
