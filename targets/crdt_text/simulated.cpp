// crdt_text for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/crdt_text/text_node.hpp"

namespace faultrig::crdt_text {

SimulatedTarget simulated_target() {
  return simulated_target_of<TextNode>("crdt_text", config_options(), bugs_named);
}

}  // namespace faultrig::crdt_text
