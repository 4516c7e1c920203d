// crdt_store for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/crdt_store/invariants.hpp"

namespace faultrig::crdt_store {

SimulatedTarget simulated_target() {
  return simulated_target_of<CrdtNode, Invariants>("crdt_store", config_options(), bugs_named);
}

}  // namespace faultrig::crdt_store
