// lock_service for a simulation (harness/node/simulated_target.hpp).
#include "targets/kit/paxos/observer.hpp"
#include "targets/lock_service/locks.hpp"

namespace faultrig::lock_service {

SimulatedTarget simulated_target() {
  return simulated_target_of<paxos::PaxosNode<Locks>, paxos::PaxosObserver<Locks>>(
      "lock_service", config_options(), bugs_named);
}

}  // namespace faultrig::lock_service
