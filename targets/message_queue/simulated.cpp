// message_queue for a simulation (harness/node/simulated_target.hpp).
#include "targets/kit/paxos/observer.hpp"
#include "targets/message_queue/queues.hpp"

namespace faultrig::message_queue {

SimulatedTarget simulated_target() {
  return simulated_target_of<paxos::PaxosNode<Queues>, paxos::PaxosObserver<Queues>>(
      "message_queue", config_options(), bugs_named);
}

}  // namespace faultrig::message_queue
