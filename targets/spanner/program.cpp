#include "targets/host/program.hpp"
#include "targets/spanner/spanner_node.hpp"

namespace faultrig::spanner {

host::Program program() {
  return host::program_of("One node of a store whose transactions use commit wait.",
                          config_options(), all_bugs());
}

}  // namespace faultrig::spanner
