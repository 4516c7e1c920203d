// mutex for a simulation (harness/node/simulated_target.hpp).
#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/mutex/mutex_node.hpp"

namespace faultrig::mutex {

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<MutexNode>("mutex", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings&) {
    const Config config = config_from(settings, config_options(), "mutex");
    if (config.lamport == 0 || config.token == 0) return;
    throw UsageError("`lamport` and `token` are both set",
                     "choose one: a lock is had by the order of all requests, or by its token");
  };
  return target;
}

}  // namespace faultrig::mutex
