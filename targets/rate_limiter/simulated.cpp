// rate_limiter for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/rate_limiter/limiter_node.hpp"

namespace faultrig::rate_limiter {

SimulatedTarget simulated_target() {
  return simulated_target_of<LimiterNode>("rate_limiter", config_options(), bugs_named);
}

}  // namespace faultrig::rate_limiter
