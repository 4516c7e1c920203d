// txn_queue for a simulation (harness/node/simulated_target.hpp).
#include "targets/kit/option_order.hpp"
#include "targets/kit/paxos/observer.hpp"
#include "targets/txn_queue/broker.hpp"

namespace faultrig::txn_queue {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<paxos::PaxosNode<Broker>, paxos::PaxosObserver<Broker>>(
          "txn_queue", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"heartbeat_ms", &Config::heartbeat_ms, "election_ms", &Config::election_ms,
                        "a leader that is there would count as dead"});
  return target;
}

}  // namespace faultrig::txn_queue
