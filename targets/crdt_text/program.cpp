#include "targets/host/program.hpp"
#include "targets/crdt_text/text_node.hpp"

namespace faultrig::crdt_text {

host::Program program() {
  return host::program_of("One copy of a text that merges.", config_options(), all_bugs());
}

}  // namespace faultrig::crdt_text
