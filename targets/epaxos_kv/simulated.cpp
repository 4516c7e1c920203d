// epaxos_kv for a simulation (harness/node/simulated_target.hpp).
#include "targets/epaxos_kv/epaxos_node.hpp"
#include "targets/kit/option_order.hpp"

namespace faultrig::epaxos_kv {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<EpaxosNode>("epaxos_kv", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"tick_ms", &Config::tick_ms, "recover_ms", &Config::recover_ms,
                        "a leader must get to its slow path before others take over"});
  return target;
}

}  // namespace faultrig::epaxos_kv
