#include "targets/host/program.hpp"
#include "targets/tablets/tablet_node.hpp"

namespace faultrig::tablets {

host::Program program() {
  return host::program_of("One node of a key-value store with tablets that split and move.",
                          config_options(), all_bugs());
}

}  // namespace faultrig::tablets
