// accrual for a simulation (harness/node/simulated_target.hpp).
#include "targets/accrual/accrual_node.hpp"
#include "targets/kit/option_order.hpp"

namespace faultrig::accrual {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<AccrualNode>("accrual", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "outage_ms", &Config::outage_ms,
                        "every gap would be an outage, and phi needs gaps to learn from "
                        "(Hayashibara et al., 2004)"});
  return target;
}

}  // namespace faultrig::accrual
