// pb_kv for a simulation (harness/node/simulated_target.hpp).
#include "targets/pb_kv/invariants.hpp"

namespace faultrig::pb_kv {

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<PbNode, Invariants>("pb_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings&) {
    const PbNode refuses_contradictions(config_from(settings, config_options(), "pb_kv"));
  };
  return target;
}

}  // namespace faultrig::pb_kv
