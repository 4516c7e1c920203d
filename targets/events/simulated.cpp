// events for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/events/event_node.hpp"

namespace faultrig::events {

SimulatedTarget simulated_target() {
  return simulated_target_of<EventNode>("events", config_options(), bugs_named);
}

}  // namespace faultrig::events
