// spanner for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/spanner/spanner_node.hpp"

namespace faultrig::spanner {

SimulatedTarget simulated_target() {
  return simulated_target_of<SpannerNode>("spanner", config_options(), bugs_named);
}

}  // namespace faultrig::spanner
